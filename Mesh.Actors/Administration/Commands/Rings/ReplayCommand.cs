using Mesh.Inspection;
using Mesh.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh replay</c>: repeats recorded routing decisions, with the same rules or with others.</summary>
internal static class ReplayCommand
{
    public static CommandDefinition Definition { get; } = new(
        "replay",
        "Repeats the routing decisions in a file from \"mesh decisions --json\", with the same or different settings.",
        [
            ArgumentDefinition.Positional("file", "a file with the output of \"mesh decisions --json\"") with { IsFile = true },
            ArgumentDefinition.Switch(
                "with",
                "HOCON settings to try: a service's policies, or mesh.ring; for example \"mesh.ring.points-per-weight = 512\"",
                null,
                "--with"),
        ],
        Run)
    { Role = PbmRole.Viewer };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var with = context.Arguments.Value("with");
        var report = Report(context.TextOf("file"), context.Arguments.Required("file"), with, context);
        return with is null && report.Differ > 0
            ? throw new CommandFailedException(
                $"{report.Differ} of {report.Replayed} decisions have a different result with the same settings. "
                + "Either the file was edited, or a different version of Mesh recorded it.")
            : Output.Only(ReplayText.Document(report), ReplayText.Parts(report, with));
    }

    private static ReplayReport Report(string text, string file, string? with, CommandContext context)
    {
        try
        {
            var (document, decisions, epochs) = DecisionsFile.Read(text);
            return ReplayReport.Of(document.Node, decisions, epochs, with is null ? null : context.Services.GetRequiredService<IRoutingRulesReader>().Read("--with", with));
        }
        catch (NotSupportedException fault)
        {
            throw new CommandFailedException(fault.Message);
        }
        catch (FormatException fault)
        {
            throw new CommandFailedException($"{file} is not valid output of \"mesh decisions --json\": {fault.Message}.");
        }
    }
}
