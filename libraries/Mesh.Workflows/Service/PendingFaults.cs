using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Keeps the faults that no request may store, and wakes their instances, which are then blocked. Thread-safe.</summary>
/// <remarks>Another thread can break a rule between two turns, and the caller of a turn that hangs has usually given up.</remarks>
/// <param name="send">Sends a request to an instance.</param>
internal sealed class PendingFaults(SendToInstance send)
{
    private const int MaxCount = 10_000;

    private readonly ConcurrentDictionary<string, WorkflowFaultException> _faults = new(); // by the IDs of their instances

    public WorkflowFaultException? Find(string instanceId) => _faults.GetValueOrDefault(instanceId);

    public void Add(string key, string instanceId, WorkflowFaultException fault)
    {
        if (_faults.Count < MaxCount && _faults.TryAdd(instanceId, fault))
        {
            WorkPool.Queue(faults => _ = faults.WakeAsync(key, instanceId), this, preferLocal: false);
        }
    }

    public void Remove(string instanceId) => _faults.TryRemove(instanceId, out _);

    /// <summary>If the request fails, the fault waits for the instance's next turn on this node.</summary>
    private async Task WakeAsync(string key, string instanceId)
    {
        var result = await send(key, TypedCall.ToPayload(SystemCalls.Wake.Method, SystemCalls.Wake.Arguments)).ConfigureAwait(false);
        if (result.IsReplied)
        {
            Remove(instanceId); // the instance may have ended, or may never have been stored
        }
    }
}
