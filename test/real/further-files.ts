/**
 * Files that `npm run test:hosts` leaves out, so that it takes half an hour. They run when a word names them, and with
 * RELAIS_TESTS=all. The value says what proves the most important part of each in every run.
 */
export const furtherFiles: Readonly<Record<string, string>> = {
  'src/extras/drills/drills.real.test.ts': 'the drills of journey, fencing, examples and twin',
  'src/extras/lab/raising.real.test.ts': 'lab.real, and every test that raises a lab',
  'src/extras/leave/address-at-boot.real.test.ts': 'leave.real boots the kept node; address-at-boot.long',
  'src/formats/cib/scheduler-cibs.real.test.ts': 'test/real/scheduler-cibs.real',
  'src/subjects/database/backups/backups.real.test.ts': 'everything.real',
  'test/real/examples-with-data.real.test.ts': 'packaged.real has WordPress through a move and a power cut',
  'test/real/interrupted-apply.real.test.ts': 'test/killed/; mariadb.real and the arbiter’s cases cut off applies',
  'test/real/put-back-servers.real.test.ts': 'put-back.real, sites.real',
  'test/real/quorum-device.real.test.ts': 'the arbiter’s cases',
  'test/real/soak/verb-walk.real.test.ts': 'test/verbs/',
  'test/real/twin/own-address.real.test.ts': 'twin.real',
  'test/real/two-at-once.real.test.ts': 'put-back.real has the lock, and what others made',
  'test/real/wordpress-taken-over.real.test.ts': 'twin.real; own-data.real has a MariaDB that was there',
};
