using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>The <c>mesh</c> palette: where requests go from this node, and why.</summary>
internal static class MeshPalette
{
    public static Palette Create() => new("mesh", "Inspects services and routing, sends requests, and manages nodes.",
    [
        ServicesCommand.Definition,
        TopicsCommand.Definition,
        ModuleCommands.Upstreams,
        RingCommand.Definition,
        ExplainCommand.Definition,
        DecisionsCommand.Definition,
        ReplayCommand.Definition,
        TopCommand.Definition,
        HotCommand.Definition,
        SuspicionsCommand.Definition,
        VerifyCommand.Definition,
        CertsCommand.Definition,
        RouteCommand.Definition,
        CallCommand.Definition,
        ListenCommand.Definition,
        PlanCommand.Definition,
        DrainCommand.Definition,
        VotersCommand.Definition,
    ]);
}
