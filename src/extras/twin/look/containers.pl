# Containers of Docker and Podman.
my $format = join '\t', map { "{{.$_}}" } qw(Names Image Status);
for my $engine (grep { -x "/usr/bin/$_" } qw(docker podman)) {
    next if $engine eq 'docker' && !-S '/run/docker.sock';
    for (lines_of($engine, 'ps', '--all', '--format', $format)) { row('container', $engine, split /\t/) }
}
