namespace Mesh.Storage.Groups;

/// <summary>Something that waits for a transaction, which it may share with others.</summary>
internal abstract class GroupEntry
{
    /// <param name="key">The key whose row is written. A group has each key once.</param>
    /// <param name="bytes">What it adds to the size of its group.</param>
    /// <param name="giveUp">Cancels the wait.</param>
    protected GroupEntry(DurableKey key, int bytes, CancellationToken giveUp)
    {
        (Key, Bytes, GiveUp) = (key, bytes, giveUp);
        Place = new LinkedListNode<GroupEntry>(this);
    }

    /// <summary>The key whose row is written. A group has each key once.</summary>
    public DurableKey Key { get; }

    /// <summary>What it adds to the size of its group.</summary>
    public int Bytes { get; }

    /// <summary>Cancels the wait.</summary>
    public CancellationToken GiveUp { get; }

    /// <summary>Its place in the queue.</summary>
    public LinkedListNode<GroupEntry> Place { get; }

    /// <summary>Whether it may have failed its group, and so gets a transaction of its own.</summary>
    public bool GoesAlone { get; set; }

    /// <summary>Whether the entry locks nothing, so that its group may have its key several times.</summary>
    public virtual bool MayRepeatKey => false;

    /// <summary>Whether its caller has been answered.</summary>
    public abstract bool IsDone { get; }

    /// <summary>Answers the caller that the store was not reached in time.</summary>
    /// <param name="why">What kept it from the store, for people.</param>
    public abstract void Abandon(string why);

    /// <summary>Answers the caller at its deadline, while the transaction is under way.</summary>
    /// <param name="why">What it waits for, for people.</param>
    public virtual void Leave(string why) => Abandon(why);

    /// <summary>Answers the caller that the database does not accept it.</summary>
    /// <param name="why">The database's error message.</param>
    public abstract void Refuse(string why);

    /// <summary>Passes an unexpected exception to the caller.</summary>
    public abstract void Fail(Exception mistake);
}
