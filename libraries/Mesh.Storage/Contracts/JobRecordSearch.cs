namespace Mesh.Storage;

/// <summary>A bounded search of the records of jobs, in descending order of their expiry, service and key.</summary>
/// <remarks>The search uses the index of the expiry, because another index would slow down the end of every job.</remarks>
/// <param name="ExpiresAfter">The search ends at this expiry.</param>
/// <param name="ExpiresBefore">The search begins below this expiry and <paramref name="KeyBefore"/>.</param>
/// <param name="KeyBefore">Orders the records that have the same expiry.</param>
/// <param name="Limit">The maximum number of records to return.</param>
/// <param name="ScanLimit">The maximum number of records to read. The record at this position is returned even if it does not match.</param>
internal sealed record JobRecordSearch(DateTimeOffset ExpiresAfter, DateTimeOffset ExpiresBefore, DurableKey KeyBefore, int Limit, int ScanLimit)
{
    /// <summary>The service; empty for all services.</summary>
    public string Service { get; init; } = "";

    /// <summary>The method, in any letter case; empty for all methods.</summary>
    public string Method { get; init; } = "";

    /// <summary>The outcome; empty for all outcomes.</summary>
    public string State { get; init; } = "";

    public bool Matches(DurableKey key, JobRecord record) => (Service == "" || Service == key.Service)
        && (Method == "" || Method.Equals(record.Method, StringComparison.OrdinalIgnoreCase))
        && (State == "" || State == record.State);
}

/// <summary>A record that a search has returned.</summary>
/// <param name="Key">The job's key.</param>
/// <param name="Record">The record.</param>
/// <param name="Position">The number of records that the search has read, including this record.</param>
internal sealed record ScannedRecord(DurableKey Key, JobRecord Record, long Position);
