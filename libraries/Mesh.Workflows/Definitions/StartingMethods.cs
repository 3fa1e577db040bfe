using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Finds the methods of a workflow that can begin a run. Pure.</summary>
internal static class StartingMethods
{
    /// <summary>Returns the current and the former names of these methods.</summary>
    public static string[] FindNames(WorkflowShape shape, ServiceContract contract)
    {
        var signals = shape.Signals.ToDictionary(signal => signal.Info);
        return
        [
            .. contract.Methods
                .Where(method =>
                    signals.TryGetValue(method.Info, out var signal) ? signal.Start is not null : method.Name is "start" or "startWith")
                .SelectMany(method => method.Names),
        ];
    }
}
