using System.Transactions;

namespace Mesh.Keys;

/// <summary>Watches the <see cref="TransactionScope"/>s in which a key's method sends. Thread-safe.</summary>
/// <remarks>The key's commit cannot follow such a scope, because it also stores the rows and the state that the scope has changed.</remarks>
internal sealed class ScopedSends
{
    private int _uncommitted;

    public bool HasUncommitted => Volatile.Read(ref _uncommitted) > 0;

    /// <summary>Returns null outside a scope, and after the scope's <c>Complete</c>.</summary>
    public static Transaction? FindTransaction()
    {
        try
        {
            return Transaction.Current;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    public void Add(Transaction transaction)
    {
        Interlocked.Increment(ref _uncommitted);
        transaction.TransactionCompleted += (_, completed) =>
            Interlocked.Add(ref _uncommitted, completed.Transaction?.TransactionInformation.Status == TransactionStatus.Committed ? -1 : 0);
    }
}
