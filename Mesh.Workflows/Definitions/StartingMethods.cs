using System.Collections.Frozen;
using Mesh.Capabilities;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>The methods of a workflow that can begin a run, by the names under which messages store them. Immutable.</summary>
internal sealed class StartingMethods
{
    private readonly FrozenDictionary<string, WorkflowRestart> _restarts;

    public StartingMethods(WorkflowShape shape, ServiceContract contract)
    {
        var signals = shape.Signals.ToDictionary(signal => signal.Info);
        var restarts = new Dictionary<string, WorkflowRestart>();
        foreach (var method in contract.Methods)
        {
            if ((signals.TryGetValue(method.Info, out var signal) ? signal.Start?.Restart : FindRestart(method.Name)) is { } restart)
            {
                foreach (var name in method.Names.SelectMany(StoredCall.GetStoredNames))
                {
                    restarts[name] = restart;
                }
            }
        }

        _restarts = restarts.ToFrozenDictionary();
    }

    /// <summary>Returns which ended runs a stored message can replace at most; null if the message cannot begin a run.</summary>
    public WorkflowRestart? Find(string storedMethod) => _restarts.TryGetValue(storedMethod, out var restart) ? restart : null;

    private static WorkflowRestart? FindRestart(string ownMethod) => ownMethod switch
    {
        "start" => WorkflowRestart.Never,
        "startWith" => WorkflowRestart.IfEnded,
        _ => null,
    };
}
