using System.Data.Common;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.Storage.Migration;

/// <summary>Converts the rows that the schema versions 1 to 4 have stored. No process uses the store until the conversion is complete.</summary>
/// <remarks>
/// The schema step has given the rows the state <see cref="Unconverted"/>, and has left the old <c>body</c>, <c>tries</c> and <c>parked</c>
/// in <c>args</c>, <c>failures</c> and <c>refused</c>. Each batch is one transaction, which also stores its position in
/// <c>mesh_schema.conversion</c>. So any node can continue after a kill, and nodes that start together take turns.
/// </remarks>
internal abstract class StoreConversion
{
    public const string Unconverted = "unconverted";

    public const string ReadPosition = "select conversion from mesh_schema";

    /// <summary>An SQL expression for the first position, which is null if the store has nothing to convert.</summary>
    public const string FirstPosition =
        "case when exists (select 1 from mesh_message) or exists (select 1 from mesh_state where wake is not null) then '{}' end";

    /// <summary>The columns that <see cref="ListRowsAsync"/> selects.</summary>
    protected const string ListedColumns = "seq, id, service, key, kind, state, method, name, scheduled_for, due, failures, crashes, "
        + "refused, routed, cast(error as text), cast(envelope as text)";

    protected const string IsListed = "(kind <> 'message' or name is not null)";

    private const int MinBatchRows = 8;
    private const int MaxBatchRows = 5_000;
    private const int MaxBatchBytes = 8 * 1024 * 1024;

    /// <summary>Each search for such keys reads the whole table, so it returns many of them. Their rows are read a few keys at a time.</summary>
    private const int KeysPerSearch = 50_000;

    private const int KeysPerRead = 200;

    private static readonly TimeSpan TurnPollInterval = TimeSpan.FromMilliseconds(100);

    private int _batchRows = MinBatchRows;

    /// <summary>The steps of the conversion, in their order.</summary>
    [JsonConverter(typeof(JsonStringEnumConverter<Step>))]
    private enum Step
    {
        /// <summary>Converts each row on its own.</summary>
        Rows,

        /// <summary>Moves the delayed messages from the reminders of keys into rows.</summary>
        Reminders,

        /// <summary>Applies <see cref="LegacyKeyRules"/> to the keys that have several jobs, or a new job or cancellation.</summary>
        Keys,
    }

    /// <summary>Converts batches until the store is complete. A call converts at least one batch, unless another node has the turn.</summary>
    /// <exception cref="DatabaseException">The token was canceled first. The message has the progress, which the node logs.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var hadTurn = await TryRunTransactionAsync(ConvertBatchAsync).ConfigureAwait(false);
            if (await ReadPositionAsync().ConfigureAwait(false) is not { } position)
            {
                return;
            }

            if (cancellationToken.IsCancellationRequested)
            {
                throw new DatabaseException(DatabaseFault.NotReached, position.ToString());
            }

            await Task.Delay(hadTurn ? TimeSpan.Zero : TurnPollInterval, TimeProvider.System, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Runs a transaction that excludes those of other nodes. Returns false if another node has the turn.</summary>
    protected abstract Task<bool> TryRunTransactionAsync(Func<Task> work);

    /// <summary>Runs a statement with the parameters <c>$1</c>, <c>$2</c> and so on, and reads each row only when the caller asks for it.</summary>
    protected abstract IAsyncEnumerable<T> QueryAsync<T>(string sql, Func<DbDataReader, T> read, params object?[] values);

    /// <summary>Returns the jobs, the cancellations and the named messages of keys, with the <see cref="ListedColumns"/>.</summary>
    protected abstract IAsyncEnumerable<MessageItem> ListRowsAsync(DurableKey[] keys);

    /// <summary>Stores all columns of existing rows. An empty <see cref="StoredMessage.Body"/> keeps the arguments.</summary>
    protected abstract Task UpdateAsync(List<MessageItem> rows);

    /// <summary>Inserts rows in their order. A row with the number 0 gets a new number.</summary>
    protected abstract Task InsertAsync(List<MessageItem> rows);

    protected abstract Task DeleteAsync(List<long> numbers);

    protected abstract Task UpdateKeysAsync(List<(DurableKey Key, LegacyReminders Extracted)> keys);

    /// <summary>Returns those of the numbers that no row has, and that the sequence has passed.</summary>
    protected abstract IAsyncEnumerable<long> FindFreeNumbersAsync(long[] numbers);

    protected abstract Guid? ReadId(DbDataReader row, int column);

    protected abstract DateTimeOffset? ReadTime(DbDataReader row, int column);

    protected MessageItem ReadListedRow(DbDataReader row) => new(ReadKey(row, 2), new(row.GetInt64(0), row.GetString(6), [])
    {
        Id = ReadId(row, 1),
        Kind = RowSql.ParseKind(row.GetString(4)),
        State = RowSql.ParseState(row.GetString(5)),
        Label = row.IsDBNull(7) ? null : row.GetString(7),
        ScheduledFor = ReadTime(row, 8),
        Due = ReadTime(row, 9),
        Failures = row.GetInt32(10),
        Crashes = row.GetInt32(11),
        IsRefused = row.GetBoolean(12),
        IsRouted = row.GetBoolean(13),
        Error = ReadJson(row, 14),
        Envelope = ReadJson(row, 15),
    });

    private static DurableKey ReadKey(DbDataReader row, int column) => new(row.GetString(column), row.GetString(column + 1));

    private static byte[]? ReadJson(DbDataReader row, int column) => row.IsDBNull(column) ? null : Encoding.UTF8.GetBytes(row.GetString(column));

    private async Task<Position?> ReadPositionAsync() =>
        await QueryAsync(ReadPosition, row => ReadJson(row, 0)).FirstOrDefaultAsync().ConfigureAwait(false) is { } json
            ? JsonSerializer.Deserialize<Position>(json)
            : null;

    private async Task ConvertBatchAsync()
    {
        if (await ReadPositionAsync().ConfigureAwait(false) is not { } position)
        {
            return;
        }

        var now = TimeProvider.System.GetUtcNow();
        var next = position.Step switch
        {
            Step.Rows => await ConvertRowsAsync(position, now).ConfigureAwait(false),
            Step.Reminders => await ConvertRemindersAsync(position, now).ConfigureAwait(false),
            _ => await ConvertKeysAsync(position, now).ConfigureAwait(false),
        };
        var json = next is null ? null : JsonSerializer.Serialize(next);
        await QueryAsync("update mesh_schema set conversion = cast($1 as text)", _ => true, json).CountAsync().ConfigureAwait(false);
    }

    private async Task<Position> ConvertRowsAsync(Position position, DateTimeOffset now)
    {
        var total = position.Total
            ?? await QueryAsync("select count(*) from mesh_message", row => row.GetInt64(0)).FirstAsync().ConfigureAwait(false);
        var query = QueryAsync(
            $"""
            select seq, id, service, key, method, cast(args as text), failures, due, refused from mesh_message
             where seq > $1 and state = '{Unconverted}' order by seq limit {_batchRows}
            """,
            row => new LegacyRow(ReadKey(row, 2), row.GetString(4), ReadJson(row, 5)!)
            {
                Seq = row.GetInt64(0),
                Id = ReadId(row, 1),
                Tries = row.GetInt32(6),
                Due = ReadTime(row, 7),
                IsParked = row.GetBoolean(8),
            },
            position.Seq);
        if (await ReadBatchAsync(query, row => row.Body.Length).ConfigureAwait(false) is not [.., var last] batch)
        {
            return new() { Step = Step.Reminders };
        }

        await UpdateAsync(batch.ConvertAll(old =>
        {
            var row = old.Convert(now);
            return new MessageItem(old.Key, ReferenceEquals(row.Body, old.Body) ? row with { Body = [] } : row);
        })).ConfigureAwait(false);
        return position with { Seq = last.Seq, Done = position.Done + batch.Count, Total = total };
    }

    /// <summary>Reads the keys in the order of an index that has only the keys with a wake time.</summary>
    private async Task<Position> ConvertRemindersAsync(Position position, DateTimeOffset now)
    {
        var query = QueryAsync(
            $"""
            select service, key, wake, cast(reminders as text) from mesh_state
             where wake is not null and (service, wake, key) > ($1, $2, $3) and cast(reminders as text) like '%"{LegacyCall.DelayPrefix}%'
             order by service, wake, key limit {_batchRows}
            """,
            row => (Key: ReadKey(row, 0), Wake: ReadTime(row, 2)!.Value, Reminders: ReadJson(row, 3)!),
            position.Service,
            position.Wake,
            position.Key);
        if (await ReadBatchAsync(query, row => row.Reminders.Length).ConfigureAwait(false) is not [.., var last] batch)
        {
            return new() { Step = Step.Keys };
        }

        List<(DurableKey Key, LegacyReminders Extracted)> keys = [];
        foreach (var (key, _, reminders) in batch)
        {
            if (LegacyReminders.Extract(key, reminders, now) is { } extracted)
            {
                keys.Add((key, extracted));
            }
        }

        // A message gets its old number back, so it stays ahead of later messages with the same due time. An import may have reused it.
        List<MessageItem> rows = [.. keys.SelectMany(key => key.Extracted.Rows.Select(row => new MessageItem(key.Key, row)))];
        var free = await FindFreeNumbersAsync([.. rows.Select(row => row.Message.Seq)]).ToHashSetAsync().ConfigureAwait(false);
        await InsertAsync(rows.ConvertAll(row => free.Remove(row.Message.Seq) ? row : row with { Message = row.Message with { Seq = 0 } }))
            .ConfigureAwait(false);
        await UpdateKeysAsync(keys).ConfigureAwait(false);
        return position with { Service = last.Key.Service, Wake = last.Wake, Key = last.Key.Key, Done = position.Done + batch.Count };
    }

    private async Task<Position?> ConvertKeysAsync(Position position, DateTimeOffset now)
    {
        var keys = await QueryAsync(
            $"""
            select service, key from mesh_message where kind <> 'message' and not refused and (service, key) > ($1, $2)
             group by service, key having count(*) > 1 or count(case when state = 'new' then 1 end) > 0
             order by service, key limit {KeysPerSearch}
            """,
            row => ReadKey(row, 0),
            position.Service,
            position.Key).ToListAsync().ConfigureAwait(false);
        foreach (var chunk in keys.Chunk(KeysPerRead))
        {
            List<MessageItem> changed = [];
            List<long> deleted = [];
            foreach (var rows in await ListRowsAsync(chunk).ToLookupAsync(item => item.Key, item => item.Message).ConfigureAwait(false))
            {
                var result = LegacyKeyRules.Apply(rows.Key, rows, now);
                deleted.AddRange(rows.Select(row => row.Seq).Except(result.Keys));
                changed.AddRange(result.Values.Except(rows).Select(row => new MessageItem(rows.Key, row)));
            }

            await DeleteAsync(deleted).ConfigureAwait(false);
            await UpdateAsync(changed).ConfigureAwait(false);
        }

        return keys.Count < KeysPerSearch ? null : position with { Service = keys[^1].Service, Key = keys[^1].Key, Done = position.Done + keys.Count };
    }

    /// <summary>Reads rows up to a total size. The next query asks for at most twice as many, so the database sends few rows in vain.</summary>
    private async Task<List<T>> ReadBatchAsync<T>(IAsyncEnumerable<T> query, Func<T, int> getBytes)
    {
        var (batch, bytes) = (new List<T>(), 0);
        await foreach (var row in query.ConfigureAwait(false))
        {
            batch.Add(row);
            bytes += getBytes(row);
            if (bytes > MaxBatchBytes)
            {
                break;
            }
        }

        _batchRows = Math.Clamp(batch.Count * 2, MinBatchRows, MaxBatchRows);
        return batch;
    }

    /// <summary>The last row or key that a step has converted. Its JSON is a stored format.</summary>
    private sealed record Position
    {
        public Step Step { get; init; }

        public long Done { get; init; }

        public long? Total { get; init; }

        public long Seq { get; init; }

        public string Service { get; init; } = "";

        public DateTimeOffset Wake { get; init; } = DateTimeOffset.UnixEpoch;

        public string Key { get; init; } = "";

        public override string ToString() => "the upgrade of the store is in progress. " + Step switch
        {
            Step.Rows => string.Create(CultureInfo.InvariantCulture, $"Step 1 of 3 has converted {Done} of {Total ?? 0} messages and jobs"),
            Step.Reminders => string.Create(CultureInfo.InvariantCulture, $"Step 2 of 3 has converted the delayed messages of {Done} keys"),
            _ => string.Create(CultureInfo.InvariantCulture, $"Step 3 of 3 has checked the jobs and cancellations of {Done} keys"),
        };
    }
}
