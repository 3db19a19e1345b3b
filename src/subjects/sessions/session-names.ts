export const sessionsUnit = 'relais-sessions.service';

export const sessionsPort = 21_990;

/** That of Debian's PHP. */
export const sessionsFolder = '/var/lib/php/sessions';
