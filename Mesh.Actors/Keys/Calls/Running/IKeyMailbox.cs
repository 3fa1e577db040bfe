namespace Mesh.Keys;

/// <summary>The background work of a stored key, as the key's calls see it.</summary>
internal interface IKeyMailbox
{
    /// <summary>Queues a turn in which the key runs its due reminders and messages.</summary>
    void RequestTurn();
}
