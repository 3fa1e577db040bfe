using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The parameters of <see cref="PostgresStatements.Commit"/>: one array for each column of each table.</summary>
internal static class CommitArrays
{
    /// <summary>Classifies a group by its contents.</summary>
    public static CommitGroup Of(IReadOnlyList<KeyCommit> commits)
    {
        var group = commits.Count == 1 ? CommitGroup.One : CommitGroup.States;
        var repliesOrSends = false;
        var jobs = CommitGroup.One;
        for (var index = 0; index < commits.Count; index++)
        {
            var commit = commits[index];
            repliesOrSends |= commit.Reply is not null || commit.Sent.Count > 0;
            group |= commit is { Consumed.Count: > 0 } or { Sent.Count: > 0 } or { Reply.Origin: not null } ? CommitGroup.WithMessages : 0;
            group |= commit.Collections is null ? 0 : CommitGroup.WithCollections;
            group |= commit.IndexValues.Count == 0 ? 0 : CommitGroup.WithIndexes;
            group |= commit.MoreReplies.Count == 0 ? 0 : CommitGroup.WithMoreReplies;
            group |= commit.AddedRows.Count == 0 ? 0 : CommitGroup.WithAddedRows;
            group |= commit.Sent.Count == 0 || commit.Sent.All(SentRows.IsPlain) ? 0 : CommitGroup.WithRowDetails;
            jobs |= commit.JobEnd?.Record is null ? 0 : CommitGroup.States | CommitGroup.WithJobRecords;
        }

        if (!repliesOrSends && (group & ~CommitGroup.States) == CommitGroup.WithMessages)
        {
            return CommitGroup.OnlyConsumes | jobs | (commits is [{ Consumed.Count: 1 }] ? 0 : CommitGroup.States);
        }

        return group == CommitGroup.One ? group : group | jobs | CommitGroup.States;
    }

    /// <summary>Adds a group to a command.</summary>
    public static void Add(NpgsqlParameterCollection parameters, IReadOnlyList<KeyCommit> commits, CommitGroup group)
    {
        Add(NpgsqlDbType.Text, commit => commit.Before.Key.Service);
        Add(NpgsqlDbType.Text, commit => commit.Before.Key.Key);
        Add(NpgsqlDbType.Bigint, commit => commit.Before.Claim);
        Add(NpgsqlDbType.Bigint, commit => commit.Before.Version);
        Add(NpgsqlDbType.Integer, commit => commit.Shape);
        Add(NpgsqlDbType.Json, commit => commit.State);
        Add(NpgsqlDbType.Json, commit => commit.Reminders);
        Add(NpgsqlDbType.TimestampTz, commit => commit.Wake?.UtcDateTime);
        if (group == CommitGroup.OnlyConsumes)
        {
            Add(NpgsqlDbType.Bigint, commit => commit.Consumed[0].Seq);
            Add(NpgsqlDbType.Uuid, commit => commit.Consumed[0].Id);
            return;
        }

        if (group.HasFlag(CommitGroup.OnlyConsumes))
        {
            ConsumeCommit.AddArrays(parameters, commits);
            AddJobRecords(parameters, commits, group);
            return;
        }

        Add(NpgsqlDbType.Uuid, commit => commit.Reply?.Id);
        Add(NpgsqlDbType.Bigint, commit => commit.Reply?.Digest);
        Add(NpgsqlDbType.Bytea, commit => commit.Reply?.Answer);
        if (group.HasFlag(CommitGroup.WithMessages))
        {
            AddMessages(parameters, commits, group);
            AddJobRecords(parameters, commits, group);
        }

        if (group.HasFlag(CommitGroup.WithMoreReplies))
        {
            MoreRepliesCommit.AddParameters(parameters, commits);
        }

        if (group.HasFlag(CommitGroup.WithCollections))
        {
            CollectionCommit.AddParameters(parameters, [.. commits.Select(commit => commit.Collections)]);
        }

        AddedRowCommit.Find(commits, group)?.AddParameters(parameters, commits);
        if (group.HasFlag(CommitGroup.WithIndexes))
        {
            IndexCommit.AddParameters(parameters, commits);
        }

        void Add<TValue>(NpgsqlDbType type, Func<KeyCommit, TValue> value)
        {
            if (group is CommitGroup.One or CommitGroup.OnlyConsumes)
            {
                parameters.Add(new NpgsqlParameter<TValue> { TypedValue = value(commits[0]), NpgsqlDbType = type });
            }
            else
            {
                CommitArrays.Add(parameters, type, commits, value);
            }
        }
    }

    /// <summary>Adds an array with one value for each item.</summary>
    public static void Add<TItem, TValue>(
        NpgsqlParameterCollection parameters, NpgsqlDbType type, IReadOnlyList<TItem> items, Func<TItem, TValue> value)
    {
        var values = new TValue[items.Count];
        for (var index = 0; index < values.Length; index++)
        {
            values[index] = value(items[index]);
        }

        parameters.Add(new NpgsqlParameter<TValue[]> { TypedValue = values, NpgsqlDbType = NpgsqlDbType.Array | type });
    }

    /// <summary>Flattens a list of each owner, such as a commit of a group. Each item has its owner's position, from 1.</summary>
    public static List<(long Place, TItem Item)> Flatten<TOwner, TItem>(IReadOnlyList<TOwner> owners, Func<TOwner, IReadOnlyList<TItem>> items)
    {
        var all = new List<(long, TItem)>();
        for (var index = 0; index < owners.Count; index++)
        {
            foreach (var item in items(owners[index]))
            {
                all.Add((index + 1, item));
            }
        }

        return all;
    }

    private static void AddMessages(NpgsqlParameterCollection parameters, IReadOnlyList<KeyCommit> commits, CommitGroup group)
    {
        ConsumeCommit.AddArrays(parameters, commits);

        var answers = Flatten<KeyCommit, CallOrigin>(commits, commit => commit.Reply?.Origin is { } origin ? [origin] : []);
        Add(parameters, NpgsqlDbType.Bigint, answers, one => one.Place);
        Add(parameters, NpgsqlDbType.Bigint, answers, one => one.Item.Message);
        Add(parameters, NpgsqlDbType.Uuid, answers, one => one.Item.Id);

        var sent = Flatten(commits, commit => commit.Sent);
        Add(parameters, NpgsqlDbType.Bigint, sent, one => one.Place);
        SentRows.AddParameters(parameters, sent, arePlain: !group.HasFlag(CommitGroup.WithRowDetails));
    }

    private static void AddJobRecords(NpgsqlParameterCollection parameters, IReadOnlyList<KeyCommit> commits, CommitGroup group)
    {
        if (group.HasFlag(CommitGroup.WithJobRecords))
        {
            JobRecordCommit.AddParameters(parameters, [.. commits.Select(commit => (commit.JobEnd?.Key ?? commit.Before.Key, commit.JobEnd?.Record))]);
        }
    }
}
