using System.Globalization;
using Akka.Actor;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>The <c>actor</c> palette: the actors of this node.</summary>
internal static class ActorPalette
{
    private const int MaxDepth = 64;

    public static Palette Create() => new("actor", "Inspects the actors of this node.",
    [
        new("system", "Shows the name of the actor system.", [], System) { Role = PbmRole.Viewer },
        new(
            "hierarchy",
            "Lists actor paths, with parents before their children.",
            [
                ArgumentDefinition.Switch("depth", "the number of levels to list; 0 lists only the start actor", "4", "-d"),
                ArgumentDefinition.Switch("start", "the actor path to start at (default /system and /user)", null, "-s"),
            ],
            Hierarchy)
        { Role = PbmRole.Viewer },
    ]);

    private static IAsyncEnumerable<Output> System(CommandContext context) =>
        Output.Lines([$"akka://{SystemOf(context).Name}"]);

    private static IAsyncEnumerable<Output> Hierarchy(CommandContext context)
    {
        var depth = DepthOf(context.Arguments.Required("depth"));
        var system = SystemOf(context);
        var starts = context.Arguments.Value("start") is { } path
            ? [ActorTree.Find(system, path)]
            : ActorTree.Roots(system);
        return Output.Lines(starts.SelectMany(start => start.Walk(depth)));
    }

    private static int DepthOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var depth) && depth <= MaxDepth
            ? depth
            : throw new CommandFailedException($"-d is \"{text}\"; it must be a whole number from 0 to {MaxDepth}.");

    private static ExtendedActorSystem SystemOf(CommandContext context) =>
        (ExtendedActorSystem)context.Services.GetRequiredService<ActorSystem>();
}
