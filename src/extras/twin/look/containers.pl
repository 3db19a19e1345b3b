# Containers of Docker and Podman.
my $format = join '\t', map { "{{.$_}}" } qw(Names Image Status);
for my $engine (grep { -x "/usr/bin/$_" } qw(docker podman)) {
    next if $engine eq 'docker' && !-S '/run/docker.sock';
    for (lines_of($engine, 'ps', '--all', '--format', $format)) { row('container', $engine, split /\t/) }
}

# The labels of Docker Compose. The folder of a database's first scripts is often not read-only.
my $label = sub { "{{index .Config.Labels \"com.docker.compose.$_[0]\"}}" };
my $details = join "\t", '{{.Name}}', (map { $label->($_) } qw(project project.working_dir project.config_files)),
    '{{.State.Running}}', '{{range .NetworkSettings.Ports}}{{range .}}{{.HostPort}} {{end}}{{end}}'
    . "{{range .Mounts}}{{if and .RW (eq .Type \"bind\")}}\t{{.Destination}}\t{{.Source}}{{end}}{{end}}";
my @ids = -S '/run/docker.sock' ? lines_of(qw(docker ps --all --quiet --filter label=com.docker.compose.project)) : ();
for (@ids ? lines_of(qw(docker inspect --format), $details, @ids) : ()) {
    my ($name, $project, $folder, $files, $runs, $ports, %mounts) = split /\t/, $_, -1;
    row('compose', $name =~ s{^/}{}r, $project, $folder, $files, $runs, $ports);
    row('writes', $name =~ s{^/}{}r, $mounts{$_}) for grep { -d $mounts{$_} && !/initdb\.d/ } sort keys %mounts;
}
