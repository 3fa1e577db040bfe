using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>The <c>state</c> palette: what the store of typed services holds.</summary>
/// <remarks>For operators, also where nothing is changed: it is data of the services' users, which viewers don't see.</remarks>
internal static class StatePalette
{
    public static Palette Create() => new("state", "Inspects and manages stored state, reminders and messages.",
    [
        StateShowCommand.Definition,
        StateListCommand.Definition,
        StateEntriesCommand.Definition,
        StateIndexesCommand.Definition,
        StateInboxCommand.Definition,
        StateBacklogCommand.Definition,
        StateParkedCommand.Definition,
        StateRetryCommand.Definition,
        StateDropCommand.Definition,
        StateUnsubscribeCommand.Definition,
        StateExportCommand.Definition,
        StateImportCommand.Definition,
        StateSchemaCommand.Definition,
    ]);
}
