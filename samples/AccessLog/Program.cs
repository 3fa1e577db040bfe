using Mesh.Samples.AccessLog;
using Spectre.Console;

const int UsageError = 2;
const int PlainWidth = 200; // avoids line wrapping when the output is redirected

// After Ctrl+C, this process needs time to leave the cluster. Otherwise the other nodes would treat it as crashed.
var timeToLeave = TimeSpan.FromSeconds(25);

if (Console.IsOutputRedirected)
{
    AnsiConsole.Profile.Width = PlainWidth;
}

var command = new ReplayCommand(AnsiConsole.Console);
var arguments = command.Root.Parse(args);
if (arguments.Errors.Count == 0)
{
    return await arguments.InvokeAsync(new() { ProcessTerminationTimeout = timeToLeave });
}

foreach (var error in arguments.Errors)
{
    await Console.Error.WriteLineAsync(error.Message);
}

return UsageError;
