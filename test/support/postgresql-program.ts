/** The program of PostgreSQL's nodes, for tests that call its functions. */

/**
 * Python that defines `database`, which has the names of all its modules. A stand-in replaces a name in each module
 * that has it, and fails if none has. The settings are those of settings.json in the folder.
 */
export const loadProgram = (folder: string): string => `
import json, os, sys
import relais.postgresql.recovery, relais.postgresql.hand_over, relais.postgresql.set_up, relais.postgresql.watch.daemon
class Program:
    def having(self, name):
        found = [module for path, module in sys.modules.items() if path.startswith("relais.postgresql.") and "__path__" not in vars(module) and name in vars(module)]
        assert found, f"no module has {name}"
        return found
    def __getattr__(self, name): return getattr(self.having(name)[0], name)
    def __setattr__(self, name, value):
        for module in self.having(name): setattr(module, name, value)
database = Program()
database.SETTINGS, database.MARK = ${JSON.stringify(`${folder}/settings.json`)}, ${JSON.stringify(`${folder}/behind/mark`)}
`;
