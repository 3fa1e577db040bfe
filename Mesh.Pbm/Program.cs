using System.Runtime.InteropServices;
using System.Text;
using Mesh.Pbm;
using Mesh.Pbm.Editing;
using Mesh.Pbm.Interactive;

const int PlainWidth = 80;
const int WidestText = 120;
const int DiskFull = 28; // ENOSPC
const int DiskFullOnWindows = unchecked((int)0x80070070);

using var interruption = new Interruption();
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Terminate);

// Lines are written together, at the latest after each frame: one write per line would be slow through a pipe.
var output = new StreamWriter(Console.OpenStandardOutput(), new UTF8Encoding(false)) { NewLine = "\n" };
var isTerminal = !Console.IsOutputRedirected;
var terminal = new Terminal(
    output,
    isTerminal ? Math.Clamp(Console.WindowWidth, PlainWidth / 2, WidestText) : null,
    colours: isTerminal && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR")));
var client = new PbmClient(terminal, Console.Error, TimeProvider.System)
{
    Input = Console.In,
    IsOutputClosed = OutputPipe.IsClosed,
    Interactive = isTerminal && !Console.IsInputRedirected
        ? new InteractiveTerminal(new ConsoleKeyboard(), output, HistoryFile.OfUser(), interruption)
        : null,
};
try
{
    await using (output)
    {
        return await client.RunAsync(args, interruption.Run);
    }
}
catch (IOException fault) when (fault.HResult is DiskFull or DiskFullOnWindows)
{
    return new PbmException(ExitCode.Failed, $"Cannot write the output: {fault.Message}").Print(Console.Error);
}

void Interrupt(PosixSignalContext context)
{
    context.Cancel = true;
    interruption.Interrupt();
}

void Terminate(PosixSignalContext context)
{
    context.Cancel = true;
    interruption.Terminate();
}
