# Made by relais: AWS (docs.aws.amazon.com/AWSEC2/latest/APIReference).
# Elastic IPs, secondary private addresses, and the power of instances.
package relais::aws;
use strict;
use warnings;

# ---- Requests to the API ----
sub title { return 'AWS' }
sub url { my (undef, $login) = @_; return "https://ec2.$login->{region}.amazonaws.com" }
# curl(1) signs the request itself.
sub login {
    my (undef, $login) = @_;
    return main::option('aws-sigv4' => "aws:amz:$login->{region}:ec2")
        . main::option(user => "$login->{access_key}:$login->{secret_key}");
}

sub encode {
    my (undef, $data) = @_;
    my $form = join '&',
        map { my $value = $data->{$_}; $value =~ s/([^\w.~-])/sprintf '%%%02X', ord $1/ge; "$_=$value" }
        sort keys %$data;
    return ($form, 'application/x-www-form-urlencoded');
}

# Answers are XML. Their values are found by their names, so the text is kept.
sub decode { my (undef, $text) = @_; return { xml => $text } }
sub value { my ($answer, $name) = @_; return $answer->{xml} =~ m{<$name>([^<]*)</$name>} ? $1 : undef }
sub error { my (undef, $answer) = @_; return (value($answer, 'Code'), value($answer, 'Message')) }
# A refusal to stop may also mean that the instance is off: the caller looks.
sub is_busy {
    my (undef, undef, $code, undef, undef, $data) = @_;
    return $code =~ /^(?:IncorrectState|RequestLimitExceeded|Throttling)/
        || $code eq 'IncorrectInstanceState' && $data->{Action} ne 'StopInstances';
}

sub ask {
    my ($action, %data) = @_;
    return main::call(POST => '/', { Action => $action, Version => '2016-11-15', %data });
}

# Name => [values], …
sub filters {
    my (@wanted, @said) = @_;
    for (my $filter = 1; my ($name, $values) = splice @wanted, 0, 2; $filter++) {
        my $at = 0;
        push @said,
            "Filter.$filter.Name" => $name,
            map { $at++; ("Filter.$filter.Value.$at" => $_) } @$values;
    }
    return @said;
}

# The parts of an answer that begin with this element.
sub parts {
    my ($name, $answer) = @_;
    return map { { xml => $_ } } grep { /^<$name>/ } split /(?=<$name>)/, $answer->{xml};
}

# ---- The address ----
sub network_interfaces { return parts('networkInterfaceId', ask('DescribeNetworkInterfaces', filters(@_))) }

# A private address may exist in several networks (VPC) of the customer.
sub interfaces {
    my (undef, @addresses) = @_;
    my @found;
    for my $interface (network_interfaces('addresses.private-ip-address' => \@addresses)) {
        my %about = (
            server => value($interface, 'instanceId') || next,
            network => value($interface, 'vpcId'),
            mac => value($interface, 'macAddress')
        );
        push @found,
            map { { %about, ip => $_ } } $interface->{xml} =~ m{<privateIpAddress>([\d.]+)</privateIpAddress>}g;
    }
    my @public = grep {
        my $ip = $_;
        !grep { $_->{ip} eq $ip } @found
    } @addresses;
    return @found if !@public;
    for my $instance (parts('instanceId', ask('DescribeInstances', filters('ip-address' => \@public)))) {
        push @found, { server => value($instance, 'instanceId'), ip => value($instance, 'ipAddress') // next };
    }
    return @found;
}

sub is_private {
    my ($ip) = @_;
    return grep { main::is_in($ip, $_) } qw(10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 100.64.0.0/10);
}

sub holder {
    my (undef, $ip) = @_;
    main::stop(1, "$ip: relais moves only IPv4 addresses at AWS") if $ip =~ /:/;
    return value(ask('DescribeAddresses', 'PublicIp.1' => $ip), 'instanceId') || undef if !is_private($ip);
    my ($own) = network_interfaces('attachment.instance-id' => [main::own_server()]);
    my ($holder) = network_interfaces(
        'addresses.private-ip-address' => [$ip],
        'vpc-id' => [value($own // { xml => '' }, 'vpcId') // return]
    );
    return $holder && value($holder, 'instanceId');
}

# An instance may have several interfaces: the one whose own address is most like these.
sub interface_near {
    my ($server, @ips) = @_;
    my @all = map { { id => value($_, 'networkInterfaceId'), ip => value($_, 'privateIpAddress') } }
        network_interfaces('attachment.instance-id' => [$server]);
    for my $bits (reverse 16 .. 32) {
        for my $ip (@ips) {
            my ($found) = grep { main::is_in($ip, "$_->{ip}/$bits") } @all;
            return $found->{id} if $found;
        }
    }
    return @all == 1 ? $all[0]{id} : main::stop(1, "the instance $server has no interface in a subnet with @ips");
}

sub take {
    my (undef, $ip, $server) = @_;
    if (is_private($ip)) {
        ask(
            'AssignPrivateIpAddresses',
            NetworkInterfaceId => interface_near($server, $ip),
            'PrivateIpAddress.1' => $ip,
            AllowReassignment => 'true'
        );
        return;
    }
    my $elastic = ask('DescribeAddresses', 'PublicIp.1' => $ip);
    my $interface = (value($elastic, 'instanceId') // '') eq $server && value($elastic, 'networkInterfaceId')
        || main::id_of("interface of $server", sub { interface_near($server, main::addresses_of_nodes()) });
    ask(
        'AssociateAddress',
        AllocationId => value($elastic, 'allocationId'),
        NetworkInterfaceId => $interface,
        AllowReassociation => 'true'
    );
    return;
}

# ---- Power ----
sub state {
    my (undef, $server) = @_;
    my ($state) =
        ask('DescribeInstances', 'InstanceId.1' => $server)->{xml} =~ m{<instanceState>.*?<name>([\w-]+)</name>}s;
    return ($state // '') =~ /^(?:stopped|terminated)$/ ? 'off' : 'on';
}

sub switch {
    my (undef, $server, $to) = @_;
    if ($to eq 'on') { ask('StartInstances', 'InstanceId.1' => $server) }
    else { ask('StopInstances', 'InstanceId.1' => $server, Force => 'true', SkipOsShutdown => 'true') }
    main::await_state($server, $to);
    return;
}

1;
