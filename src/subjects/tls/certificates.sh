# Makes or fetches the certificates of this node, and renews them in time.
# $1 is `ensure` (each server has one that it can start with, be it signed by the node itself) or `renew`.
# Each line of $list, for `ensure` of the input, assigns the variables of a certificate: $server, $issuer, $pem, $unit,
# $directory, $email, $names, and $permitted, a digest of the names for which the own authority may sign.
# Above this text stand $authority, $acme, $hook, $list and $form, and the function acme_answer, which writes
# what has the server $1 answer ACME to $answer.relais-new.
what=$1 failed=0 give_up=$(($(date +%s) + 150)) all_good=yes
# The reason stands beside the certificate, for relais status.
fail() { echo "relais: $*" >&2; failed=1 why=$*; }

# Certificate and key are one file, so that both change at once.
put() {
  mkdir -p "${pem%/*}" && chmod 755 "${pem%/*}" &&
    cat "$1" "$2" >"$pem.relais-new" && chmod 0400 "$pem.relais-new" || return 1
  sync "$pem.relais-new" && mv -f -- "$pem.relais-new" "$pem" && sync "${pem%/*}" || return 1
  note_line
  put=yes
}

# ---- Certificates that relais signs ----
# What it was made for. A certificate of an ACME authority counts as made once that was asked:
# an apply that was cut off before asks the next time.
note_line() { [ "$what:$issuer" = ensure:auto ] || { printf '%s\n' "$line" >"$pem.line" && sync "$pem.line"; }; }
new_key() { openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$work/key" 2>"$work/output"; }
sign_by_authority() {
  printf '%s\n' "subjectAltName=$names" basicConstraints=CA:FALSE \
    keyUsage=digitalSignature extendedKeyUsage=serverAuth \
    subjectKeyIdentifier=hash authorityKeyIdentifier=keyid >"$work/extensions"
  new_key && openssl req -new -key "$work/key" -subj "/CN=$first" -out "$work/request" 2>"$work/output" &&
    openssl x509 -req -in "$work/request" -CA "$authority/ca.pem" -CAkey "$authority/ca.key" -days 90 \
      -extfile "$work/extensions" -out "$work/certificate" 2>"$work/output" && put "$work/certificate" "$work/key"
}
# Until the authority has answered: the server would not start without any.
sign_itself() {
  new_key && openssl req -x509 -key "$work/key" -subj "/CN=$first" -days 90 \
    -addext "subjectAltName=$names" -out "$work/certificate" 2>"$work/output" &&
    put "$work/certificate" "$work/key"
}

# ---- Certificates of an ACME authority ----
base64url() { openssl base64 -A | tr '+/' '-_' | tr -d '='; }
# RFC 7638
thumbprint() {
  openssl pkey -in "$acme/private/key.pem" -pubout -outform DER 2>/dev/null | tail -c 64 >"$work/point"
  printf '{"crv":"P-256","kty":"EC","x":"%s","y":"%s"}' \
    "$(head -c 32 "$work/point" | base64url)" "$(tail -c 32 "$work/point" | base64url)" |
    openssl dgst -sha256 -binary | base64url
}
answer_challenges() {
  [ -s "$acme/private/key.pem" ] || return 0
  thumbprint=$(thumbprint) answer=
  umask 022
  mkdir -p "${pem%/*}" && acme_answer "$server"
  umask 077
  [ -n "$answer" ] || return 0
  if cmp -s "$answer.relais-new" "$answer"; then rm -f "$answer.relais-new"; return; fi
  sync "$answer.relais-new" && mv -f "$answer.relais-new" "$answer" && sync "${answer%/*}"
  # An apply has the server read all of its configuration afterwards.
  [ "$what" = ensure ] || reload
}
reload() { ! systemctl is-active --quiet "$unit" || systemctl reload "$unit" || failed=1; }

# A third of its lifetime before its end, as authorities advise. Where uacme knows how, it asks them instead (RFC 9773).
days_before_end() {
  dates=$(openssl x509 -in "$1" -noout -startdate -enddate 2>/dev/null) || { echo 30; return; }
  from=$(date -d "$(echo "$dates" | sed -n 's/^notBefore=//p')" +%s) \
    until=$(date -d "$(echo "$dates" | sed -n 's/^notAfter=//p')" +%s)
  echo $(((until - from) / 259200))
}
# The same account on all nodes: another one may have registered it already.
register() {
  if [ -s "$acme/binding" ]; then
    "$bind" "$acme/private/key.pem" "$acme/binding" "$directory" "$email" >"$work/output" 2>&1
  else
    uacme -y -t EC -c "$acme" ${directory:+-a "$directory"} new $email >"$work/output" 2>&1 ||
      grep -q 'Account already exists' "$work/output"
  fi
}
has_account() {
  # Where two nodes do so at the same moment, the authority refuses one of them.
  [ -e "$acme/registered" ] || register || { sleep 2; register; } || return 1
  : >"$acme/registered"
}

# A name that the authority refused is left out of the order, so that the others get their certificate.
# Authorities stop answering for a name that fails again and again, so it waits: an hour after the first time,
# twice as long after each further one, four days at most.
# In refused/NAME: how often in a row, until when (in s), whether the name led here then.
refusals() { cut -d ' ' -f 1 "$acme/refused/$1" 2>/dev/null || echo 0; }
# Each node answers for all of them, so this is true whichever holds the address.
leads_here() {
  [ "$(curl -sLk --max-time 5 --max-redirs 3 "http://$1/.well-known/acme-challenge/relais" 2>/dev/null |
    head -c 200)" = "relais.$thumbprint" ]
}
note_refusal() {
  times=$(($(refusals "$1") + 1)) hours=96 led=no
  [ $times -gt 7 ] || hours=$((1 << (times - 1)))
  ! leads_here "$1" || led=yes
  # The timer comes every hour, some minutes early or late.
  mkdir -p "$acme/refused" && echo "$times $(($(date +%s) + hours * 3600 - 1200)) $led" >"$acme/refused/$1"
}
is_due() {
  read -r _ until led 2>/dev/null <"$acme/refused/$1" || return 0
  # An old refusal must not take a name out of the certificate.
  if is_covered "$1" && ends_soon; then return 0; fi
  # systemd.exec(5): set where the timer has started this. Somebody who starts it by hand wants an answer.
  [ -z "$TRIGGER_UNIT" ] || [ "$(date +%s)" -ge "$until" ] || { [ "$led" = no ] && leads_here "$1"; }
}
# A refused name may still have visitors, as when one of its two addresses is dead.
# So it leaves the certificate only when the other names would expire with it.
may_go_without() { ! is_covered "$1" || { [ "$(refusals "$1")" -ge 5 ] && ends_soon; }; }
is_covered() { echo "$covered" | grep -qxF "DNS:$1"; }
# The last 5 of 90 days, and at least the last day.
ends_soon() {
  left_s=$(($(date -d "$(openssl x509 -in "$pem" -noout -enddate | cut -d = -f 2)" +%s) - $(date +%s)))
  [ $left_s -lt 86400 ] || [ $left_s -lt $(($(days_before_end "$pem") * 14400)) ]
}
names_in_force() {
  [ "$(openssl x509 -in "$pem" -noout -issuer_hash 2>&1)" = "$(openssl x509 -in "$pem" -noout -subject_hash 2>&1)" ] ||
    openssl verify -CAfile "$authority/ca.pem" "$pem" >/dev/null 2>&1 ||
    openssl x509 -in "$pem" -noout -ext subjectAltName | tr -d ' ' | tr , '\n'
}

# uacme does not look at who has signed its certificate, so it would keep one of a staging authority.
forget_other_authority() {
  read -r _ was _ _ was_at _ 2>/dev/null <"$pem.line" && [ "$was ${was_at#-}" != "auto $directory" ] || return 0
  for name in $(echo "$names" | tr , '\n' | sed -n 's/^DNS://p'); do
    rm -f "$acme/$name/cert.pem" "$acme/refused/$name" "$limit/$name"
  done
}

# Any other limit is about the account, or about a whole domain with all that others have ordered there.
# So no name is at fault, and the certificate stays as it is.
# The answer says when to ask again.
limit=$acme/limits
is_limited() {
  # Somebody who starts this by hand wants an answer.
  [ -n "$TRIGGER_UNIT" ] && read -r until 2>/dev/null <"$limit/$first" &&
    now=$(date +%s) && [ "$until" -gt "$now" ] && [ "$until" -lt $((now + 691200)) ]
}
note_limit() {
  grep -q rateLimited "$work/output" || return 0
  until=$(sed -n 's/.*retry after \([0-9-]* [0-9:]*\) UTC.*/\1/p' "$work/output" | tail -n 1)
  mkdir -p "$limit" && date -ud "${until:-1 hour}" +%s >"$limit/$first"
}

# Orders one certificate for the names. @returns 0 where there is a new one or the one at hand is still good;
# the names that are refused stand in $work/refused.
order() {
  # uacme syncs nothing. With a key that a power cut has emptied, it would fail for ever.
  [ -s "$acme/private/$1/key.pem" ] || rm -f "$acme/private/$1/key.pem" "$acme/$1/cert.pem"
  for turn in 1 2 3; do
    while
      : >"$work/asked"
      RELAIS_ASKED=$work/asked uacme -y -t EC -c "$acme" \
        -d "$(days_before_end "$acme/$1/cert.pem")" ${directory:+-a "$directory"} -h "$hook" \
        issue "$@" >"$work/output" 2>&1
      code=$?
      # uacme 1.7 stops where the first challenge is one without a token, such as dns-persist-01.
      # Their order is another each time.
      [ $code -gt 1 ] && grep -q 'failed to parse challenge' "$work/output" && [ "$(date +%s)" -lt $give_up ]
    do :; done
    [ $code -gt 1 ] || { sync -f "$acme"; return; }
    refused "$@" >"$work/refused"
    [ ! -s "$work/refused" ] || return 1
    # One that was set up again knows no account.
    if grep -q 'no account associated' "$work/output"; then rm -f "$acme/registered"; has_account || return 1; fi
    # Two nodes that order the same names at the same moment may get the same order, which only one of them can finish.
    [ $turn = 3 ] || grep -q rateLimited "$work/output" || [ "$(date +%s)" -ge $give_up ] || sleep $turn
  done
  return 1
}
# Of the names in "$@" those that the authority's answer is about.
refused() {
  # Boulder's limits for one name: its failed validations, and its pause.
  ! grep -q rateLimited "$work/output" ||
    grep -qE 'failed authorizations|temporarily prevented' "$work/output" || return 0
  if grep -q 'no challenge completed' "$work/output"; then sed -n '$s/^begin //p' "$work/asked"; return; fi
  sed -n 's/^failed //p' "$work/asked" | grep . && return
  sed '0,/the server reported the following error/d' "$work/output" >"$work/problem"
  for name; do
    ! grep -qE "(^|[^A-Za-z0-9.-])$(echo "$name" | sed 's/[.]/[.]/g')([^A-Za-z0-9-]|\$)" "$work/problem" || echo "$name"
  done
}
in_words() {
  ! grep -q 'requires external credentials' "$work/output" ||
    { echo "it wants to know your account there: write tls: { issuer: auto, eab: … }"; return; }
  sed -n 's/^.*"detail": *"\(.*\)",\{0,1\}$/\1/p' "$work/output" | tail -n 1 | sed 's/\\"/"/g' | grep . ||
    tail -n 4 "$work/output" | tr '\n' ' '
}
fetch() {
  ! is_limited || { fail "the ACME authority has limits, and is asked again after $(date -d "@$until")"; return; }
  has_account || { fail "the ACME authority gives no account: $(in_words)"; return; }
  covered=$(names_in_force) wanted=
  for name in $(echo "$names" | tr , '\n' | sed -n 's/^DNS://p'); do
    if is_due "$name"; then
      wanted="$wanted $name"
    elif ! may_go_without "$name"; then
      why="the ACME authority has refused $name, so the present certificate stays. Correct that name, or remove it"
      return
    fi
  done
  while [ -n "$wanted" ]; do
    # shellcheck disable=SC2086
    if order $wanted; then
      set -- $wanted
      for name; do rm -f "$acme/refused/$name"; done
      cat "$acme/$1/cert.pem" "$acme/private/$1/key.pem" | cmp -s - "$pem" ||
        put "$acme/$1/cert.pem" "$acme/private/$1/key.pem" || fail "$pem can't be written"
      return
    fi
    [ -s "$work/refused" ] ||
      { note_limit; fail "the ACME authority gives no certificate for$wanted: $(in_words)"; return; }
    reason=$(in_words) keep=
    while read -r name; do
      note_refusal "$name"
      fail "the ACME authority refuses $name: $reason"
      may_go_without "$name" || keep=yes
    done <"$work/refused"
    [ -z "$keep" ] || return
    wanted=$(echo "$wanted" | tr ' ' '\n' | grep -vxF -f "$work/refused" | tr '\n' ' ')
    wanted=${wanted# }
    [ -n "${wanted%% }" ] || return
  done
}

# ---- The certificate of each site ----
[ "$what" = ensure ] || exec <"$list"
while read -r assignments; do
  server='' issuer='' pem='' unit='' directory='' email='' permitted='' names=''
  eval "$assignments"
  [ -n "$pem" ] || continue
  line="$server $issuer $pem $unit ${directory:--} ${email:--} ${permitted:--} $names"
  first=$(echo "$names" | sed 's/^[^:]*://; s/,.*//' | cut -c 1-64)
  put='' why=''
  [ "$issuer" != auto ] || { forget_other_authority; answer_challenges; }
  if [ "$(cat "$pem.line" 2>/dev/null)" != "$line" ] || [ ! -s "$pem" ]; then
    if [ "$issuer" = own ]; then
      sign_by_authority
    elif [ -s "$pem" ]; then
      # It goes on with what it has: visitors of the names in it are not to notice that there is one more.
      note_line
    else
      sign_itself
    fi || fail "no certificate for $first: $(tail -n 3 "$work/output")"
  elif [ "$issuer" = own ] && { ! openssl x509 -in "$pem" -noout -checkend 2592000 >/dev/null ||
    ! openssl verify -CAfile "$authority/ca.pem" "$pem" >/dev/null 2>&1; }; then
    sign_by_authority || fail "the certificate for $first can't be renewed: $(tail -n 3 "$work/output")"
  fi
  [ "$what:$issuer" != renew:auto ] || fetch
  [ "$what:$put" != renew:yes ] || reload
  if [ -n "$why" ]; then echo "$why" >"$pem.why"; else rm -f "$pem.why"; fi
  # In time is at least a quarter of its lifetime before its end.
  openssl x509 -in "$pem" -noout -checkend $(($(days_before_end "$pem") * 64800)) >/dev/null 2>&1 || all_good=
done
# Otherwise nobody notices that renewals have ended, until the certificate does.
due=/usr/local/lib/$form/due
[ "$what:$all_good" != renew:yes ] || [ ! -x "$due" ] ||
  "$due" relais-certificates.timer 259200 'The renewal of certificates' \
  'See why: journalctl -u relais-certificates -n 20. Then try it: systemctl start relais-certificates'
# Keys that no service has a use for any more.
[ "$what" = ensure ] || for old in /etc/*/"$form"/*.pem.line; do
  grep -qF " pem=${old%.line} " "$list" || rm -f -- "${old%.line}" "${old%.line}.why" "$old"
done
exit $failed
