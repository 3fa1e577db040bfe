namespace Mesh.Storage;

/// <summary>
/// Adds another package's inserts to PostgreSQL's commit statement. They need no round trip, and many keys share their transaction.
/// </summary>
/// <remarks>Writers that are equal have the same SQL, and each of them can write the rows of the others.</remarks>
internal interface IRowWriter
{
    int ParameterCount { get; }

    /// <summary>Returns a query for the places of the commits that must not be stored. They end as <see cref="CommitOutcome.ClaimLost"/>.</summary>
    /// <param name="first">The number of the first parameter.</param>
    string GetConflicts(int first);

    /// <summary>Returns the inserts. They follow the query <c>won</c>, whose column <c>n</c> has the places of the stored commits.</summary>
    /// <param name="first">The number of the first parameter.</param>
    string GetSql(int first);

    /// <summary>Returns the values of the parameters.</summary>
    /// <param name="rows">The rows in their order, each with the place of its commit in the group.</param>
    Array[] GetParameters(IReadOnlyList<(long Place, AddedRow Row)> rows);
}

/// <summary>A row that a commit inserts into a table of the application.</summary>
internal abstract record AddedRow(IRowWriter Writer, int Bytes);
