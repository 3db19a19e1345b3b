<?php
// A small Symfony program with Debian's php-symfony-framework-bundle: visitors give their name, and upload files.
namespace App;

use Symfony\Bundle\FrameworkBundle\FrameworkBundle;
use Symfony\Bundle\FrameworkBundle\Kernel\MicroKernelTrait;
use Symfony\Component\DependencyInjection\Loader\Configurator\ContainerConfigurator;
use Symfony\Component\HttpFoundation\{BinaryFileResponse, RedirectResponse, Request, Response};
use Symfony\Component\Routing\Loader\Configurator\RoutingConfigurator;

class Kernel extends \Symfony\Component\HttpKernel\Kernel
{
    use MicroKernelTrait;

    private const FILES = __DIR__ . '/../var/files';
    private const FORM = '<form method=post action=%s enctype=multipart/form-data><input %s><button>Send</button></form>';

    public function registerBundles(): iterable { return [new FrameworkBundle()]; }

    public function getProjectDir(): string { return dirname(__DIR__); }

    protected function configureContainer(ContainerConfigurator $container): void
    {
        // Without a handler of its own, it has PHP's sessions.
        $container->extension('framework', ['secret' => '%env(APP_SECRET)%', 'session' => ['handler_id' => null]]);
    }

    protected function configureRoutes(RoutingConfigurator $routes): void
    {
        $routes->add('start', '/')->controller('kernel::start');
        $routes->add('login', '/login')->controller('kernel::login');
        $routes->add('upload', '/files')->controller('kernel::upload');
        $routes->add('download', '/files/{name}')->controller('kernel::download');
    }

    public function start(Request $request): Response
    {
        if (!$request->hasPreviousSession() || !$request->getSession()->has('name'))
            return new Response(sprintf(self::FORM, '/login', 'name=name'));
        $link = fn ($file) => sprintf('<p><a href="/files/%1$s">%1$s</a>', htmlspecialchars(basename($file)));
        return new Response('Hello, ' . htmlspecialchars($request->getSession()->get('name')) . '. '
            . sprintf(self::FORM, '/files', 'type=file name=file') . implode(array_map($link, glob(self::FILES . '/*'))));
    }

    public function login(Request $request): Response
    {
        $request->getSession()->set('name', $request->request->get('name'));
        return new RedirectResponse('/');
    }

    public function upload(Request $request): Response
    {
        $file = $request->files->get('file');
        if ($request->getSession()->has('name')) $file->move(self::FILES, $file->getClientOriginalName());
        return new RedirectResponse('/');
    }

    public function download(string $name): Response
    {
        return new BinaryFileResponse(self::FILES . '/' . basename($name), contentDisposition: 'attachment');
    }
}
