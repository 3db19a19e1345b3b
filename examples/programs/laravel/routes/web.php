<?php
use Illuminate\Http\Request;
use Illuminate\Support\Facades\Route;

$folder = storage_path('app');
$form = fn ($to, $field) => "<form method=post action=$to enctype=multipart/form-data>" . csrf_field()
    . "<input $field><button>Send</button></form>";

// For health checks: it begins no session.
Route::get('/up', fn () => 'OK');

Route::middleware([
    Illuminate\Cookie\Middleware\EncryptCookies::class,
    Illuminate\Session\Middleware\StartSession::class,
    Illuminate\Foundation\Http\Middleware\VerifyCsrfToken::class,
])->group(function () use ($folder, $form) {
    Route::get('/', function () use ($folder, $form) {
        if (!session()->has('name')) return $form('/login', 'name=name');
        $links = array_map(fn ($file) => sprintf('<p><a href="/files/%1$s">%1$s</a>', e(basename($file))), glob("$folder/*"));
        return 'Hello, ' . e(session('name')) . '. ' . $form('/files', 'type=file name=file') . implode($links);
    });
    Route::post('/login', function (Request $request) {
        session(['name' => $request->input('name')]);
        return redirect('/');
    });
    Route::post('/files', function (Request $request) use ($folder) {
        abort_unless(session()->has('name'), 403);
        $request->file('file')->move($folder, $request->file('file')->getClientOriginalName());
        return redirect('/');
    });
    Route::get('/files/{name}', fn ($name) => response()->download("$folder/" . basename($name)));
});
