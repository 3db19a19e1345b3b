"""Without fencing, the kernel silences the service addresses unless this program renews their lease."""
