using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>The part of <see cref="PostgresStatements.Commit"/> that stores <see cref="KeyCommit.AddedRows"/>. Immutable.</summary>
internal sealed record AddedRowCommit(IRowWriter Writer, AddedRowCommit? Next)
{
    /// <summary>Returns a list of the writers of a group, which is equal to every list of the same writers in that order; null for none.</summary>
    public static AddedRowCommit? Find(IReadOnlyList<KeyCommit> commits, CommitGroup group) => group.HasFlag(CommitGroup.WithAddedRows)
        ? commits.SelectMany(commit => commit.AddedRows.Take(1))
            .Select(row => row.Writer)
            .Distinct()
            .Aggregate(default(AddedRowCommit), (next, writer) => new(writer, next))
        : null;

    public void AddParameters(NpgsqlParameterCollection parameters, IReadOnlyList<KeyCommit> commits)
    {
        var rows = CommitArrays.Flatten(commits, commit => commit.AddedRows is [var row, ..] && row.Writer.Equals(Writer) ? commit.AddedRows : []);
        foreach (var values in Writer.GetParameters(rows))
        {
            parameters.Add(new NpgsqlParameter { Value = values });
        }

        Next?.AddParameters(parameters, commits);
    }
}
