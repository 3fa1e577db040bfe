using Mesh.Capabilities;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Finds the methods of a workflow that can begin a run. Pure.</summary>
internal static class StartingMethods
{
    /// <summary>Returns the names under which messages store these methods.</summary>
    public static string[] FindStoredNames(WorkflowShape shape, ServiceContract contract)
    {
        var signals = shape.Signals.ToDictionary(signal => signal.Info);
        return
        [
            .. contract.Methods
                .Where(method =>
                    signals.TryGetValue(method.Info, out var signal) ? signal.Start is not null : method.Name is "start" or "startWith")
                .SelectMany(method => method.Names.SelectMany(MessageCodec.GetStoredNames)),
        ];
    }
}
