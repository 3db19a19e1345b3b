# Registers an ACME account that belongs to an account of the authority's own (RFC 8555, 7.3.4:
# external account binding). uacme takes the key for it as an argument, where every user of the node can read it;
# here it stays in its file.
# Parameters: the account's key (P-256, PEM), the file with `KEYID KEY`, the directory's URL, an address for mail or ''.
use strict;
use warnings;
use Digest::SHA qw(hmac_sha256 sha256);
use MIME::Base64 qw(decode_base64);

my ($pem, $binding, $directory, $email) = @ARGV;

sub read_command {
    open my $answer, "-|", @_ or die "$_[0] does not start: $!\n";
    binmode $answer;
    local $/;
    return <$answer> // "";
}

sub base64url {
    my $text = MIME::Base64::encode_base64($_[0], "");
    $text =~ tr{+/}{-_};
    $text =~ s/=+$//;
    return $text;
}

# @returns the value of a text field, wherever it stands.
sub field_of {
    my ($json, $name) = @_;
    return $json =~ /"\Q$name\E"\s*:\s*"((?:[^"\\]|\\.)*)"/ ? $1 : die "The authority's directory has no $name.\n";
}

# An ECDSA signature as JWS has it (RFC 7518, 3.4): r and s, 32 bytes each.
sub sign {
    my ($text) = @_;
    open my $input, ">", "$ENV{SCRATCH}/signed" or die "$ENV{SCRATCH}: $!\n";
    print $input $text;
    close $input;
    my $der = read_command("openssl", "dgst", "-sha256", "-sign", $pem, "$ENV{SCRATCH}/signed");
    my $at = 2;
    return join "", map {
        my $length = ord substr $der, $at + 1, 1;
        my $number = substr $der, $at + 2, $length;
        $at += 2 + $length;
        substr "\0" x 32 . $number, -32;
    } 1, 2;
}

open my $file, "<", $binding or die "$binding: $!\n";
my ($keyid, $secret) = split " ", <$file> // "";
(my $base64 = $secret) =~ tr{-_}{+/};

my $account = read_command("curl", "-sS", "--fail", "--max-time", "20", $directory);
my $url = field_of($account, "newAccount");
my $point = substr read_command("openssl", "pkey", "-in", $pem, "-pubout", "-outform", "DER"), -64;
my $jwk = sprintf '{"crv":"P-256","kty":"EC","x":"%s","y":"%s"}', map { base64url($_) } substr($point, 0, 32),
    substr($point, 32);

my $head = base64url(qq({"alg":"HS256","kid":"$keyid","url":"$url"}));
my $inner = base64url($jwk);
my $bound = sprintf '{"protected":"%s","payload":"%s","signature":"%s"}', $head, $inner,
    base64url(hmac_sha256("$head.$inner", decode_base64($base64)));
my $contact = $email eq "" ? "" : qq(,"contact":["mailto:$email"]);
my $payload = base64url(qq({"termsOfServiceAgreed":true$contact,"externalAccountBinding":$bound}));

# An authority may refuse a nonce at any time (RFC 8555, 6.5).
for (1 .. 5) {
    my ($nonce) =
        read_command("curl", "-sS", "--head", "--max-time", "20", field_of($account, "newNonce")) =~
        /^replay-nonce:\s*(\S+)/im
        or die "The authority gives no nonce.\n";
    my $protected = base64url(qq({"alg":"ES256","jwk":$jwk,"nonce":"$nonce","url":"$url"}));
    my $request = sprintf '{"protected":"%s","payload":"%s","signature":"%s"}', $protected, $payload,
        base64url(sign("$protected.$payload"));
    my $answer = read_command("curl", "-sS", "--max-time", "20", "--header", "Content-Type: application/jose+json",
        "--data-binary", $request, "--write-out", "\n%{http_code}", $url);
    exit 0 if $answer =~ /\n20[01]$/;
    print STDERR $answer, "\n";
    exit 1 if $answer !~ /badNonce/;
}
exit 1;
