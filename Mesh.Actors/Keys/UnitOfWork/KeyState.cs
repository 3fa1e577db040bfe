namespace Mesh.Keys;

/// <summary>The data of one key between its method calls: the key in memory, or a working copy of a stored key.</summary>
internal abstract class KeyState
{
    /// <summary>Whether there is no state.</summary>
    public abstract bool IsEmpty { get; }

    /// <summary>Changes whenever the state has been loaded from the store again. Always 0 for state in memory.</summary>
    public virtual int LoadNumber => 0;

    /// <summary>Whether this node has stopped serving the key. Known only to a read-only call of a key with collections.</summary>
    public virtual bool IsLeaving => false;

    /// <summary>Whether each owner of the key activates it without a call. Only a stored key can ask for that.</summary>
    public virtual bool KeepsActive
    {
        get => false;
        set => throw new NotSupportedException("Only a stored key can be kept active.");
    }

    /// <summary>
    /// Whether deleting the key must remove more than its state. That is true for each stored key, even if its service takes only state,
    /// because the deletion cancels the key's job and delayed messages.
    /// </summary>
    public virtual bool HasMoreThanState => false;

    /// <summary>Returns the state for one method call.</summary>
    /// <param name="isReadOnly">Whether the method is read-only.</param>
    /// <param name="work">The call's unit of work; null if the call can change only the state.</param>
    public abstract RequestState Begin(bool isReadOnly, UnitOfWork? work = null);

    /// <summary>
    /// Runs a brief action when the accepted changes are known to be committed. For state in memory, it runs immediately.
    /// </summary>
    public virtual void AfterCommit(Action action) => action();

    /// <summary>Runs a brief action if the commit of the accepted changes ends with an unknown outcome.</summary>
    public virtual void AfterUnknownOutcome(Action action)
    {
    }

    /// <summary>Whether this working copy has the changes of another copy, because it is that copy or continues it.</summary>
    public virtual bool Includes(KeyState other) => other == this;

    /// <summary>
    /// Keeps later calls from running until this working copy is committed, because they depend on its <see cref="AfterCommit"/>.
    /// </summary>
    public virtual void EndBatch()
    {
    }

    /// <summary>Adds a participant to the commit of this working copy. Requires <see cref="ServiceNeeds.CommitParticipants"/>.</summary>
    public virtual void Enlist(ICommitParticipant participant) => throw new NotSupportedException("Only a stored key has commits.");

    /// <summary>Makes further reads of collections use a connection that the method holds.</summary>
    public virtual void ReadThrough(IBorrowedConnection connection)
    {
    }

    /// <summary>Lets reads from the store see newer commits, and continue after the request's deadline. Called for a stream.</summary>
    public virtual void FollowCommits()
    {
    }
}
