/** The prompts of clack, where Ctrl-D cancels. By default it closes the input, and the prompt never ends. */
import { updateSettings } from '@clack/prompts';

updateSettings({ aliases: { '\u0004': 'cancel' } });

export { cancel, intro, isCancel, log, outro, password, select, spinner, text } from '@clack/prompts';
