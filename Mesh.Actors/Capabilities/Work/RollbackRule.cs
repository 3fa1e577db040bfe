using Mesh.Configuration;
using Mesh.Telemetry;

namespace Mesh.Capabilities;

/// <summary>What a rollback in a key's method does to the key. The setting <c>on-rollback</c> selects the rule of each service.</summary>
internal class RollbackRule(OnRollback setting)
{
    public OnRollback Setting => setting;

    /// <summary>Whether a rollback discards only messages and events.</summary>
    public bool KeepsState => setting == OnRollback.KeepState;

    /// <summary>Whether a call fails if it sends after a rollback, while its context still shows a change that is not stored.</summary>
    public bool RefusesSendsAfterLostChange => setting == OnRollback.RestoreState;

    /// <summary>Creates the check of what one call does after a rollback; returns null if the call can do anything.</summary>
    public virtual IRestoredStateCheck? CreateCheck() => null;

    /// <summary>Called when a call has succeeded after a rollback has undone changes of its key.</summary>
    public virtual void OnChangesUndone(NodeContext node, string service)
    {
    }
}

/// <summary>Checks how one call changes a state that a rollback has restored. All states are JSON.</summary>
internal interface IRestoredStateCheck
{
    /// <summary>Records the state that a rollback has replaced.</summary>
    void OnUndone(byte[] undone);

    /// <summary>Returns why the call must fail, or null. Considers only the rollbacks since the previous check.</summary>
    string? FindRefusal(byte[] restored, Func<byte[]> writeCurrent);
}
