export const sessionsUnit = 'relais-sessions.service';

export const sessionsPort = 21_990;
