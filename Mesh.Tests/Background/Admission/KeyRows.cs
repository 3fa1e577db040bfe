using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Tests.Background;

/// <summary>The rows of one key, to which a test applies admission plans as a store would.</summary>
internal sealed class KeyRows
{
    public static readonly DateTimeOffset Now = new(2027, 1, 2, 12, 0, 0, TimeSpan.Zero);
    public static readonly RowLinks FromJob = new() { Parent = new(1) };
    public static readonly RowLinks FromCallee = new() { Parent = new(1) { IsCallee = true } };

    private readonly List<StoredMessage> _rows = [];
    private long _lastSeq;

    public KeyRows(params IEnumerable<StoredMessage> rows)
    {
        foreach (var row in rows)
        {
            Add(row);
        }
    }

    public IReadOnlyList<StoredMessage> All => _rows;

    /// <summary>The numbers of the rows whose senders cannot be checked.</summary>
    public HashSet<long> Undecided { get; } = [];

    /// <summary>The numbers of the rows whose senders have no access.</summary>
    public HashSet<long> Refused { get; } = [];

    public static StoredMessage Job(int? dueInMinutes = null, WorkState state = WorkState.New, RowLinks? links = null) =>
        Create(WorkKind.Job, "run", dueInMinutes, state, links);

    public static StoredMessage Delayed(string? name, int dueInMinutes, WorkState state = WorkState.New, RowLinks? links = null) =>
        Create(WorkKind.Message, "add", dueInMinutes, state, links) with { Label = name };

    public static StoredMessage Cancel(string method = CancellationMethods.Job, RowLinks? links = null) =>
        Create(WorkKind.Cancellation, method, dueInMinutes: null, WorkState.New, links);

    public static WorkRow ToRow(StoredMessage columns) => new(new("mail", "welcome/17"), columns);

    /// <summary>Appends a row. The rows are numbered from 1.</summary>
    public void Add(StoredMessage row) => _rows.Add(row with { Seq = ++_lastSeq });

    /// <summary>Deletes the held rows, as the end of their attempts does.</summary>
    public void EndAttempts() => _rows.RemoveAll(row => row.IsHeld);

    public AdmissionPlan Plan()
    {
        var plan = new AdmissionPlan([.. _rows.Select(ToRow)], Now);
        foreach (var row in plan.NewRows)
        {
            if (Undecided.Contains(row.Seq))
            {
                plan.Defer(row);
            }
            else if (Refused.Contains(row.Seq))
            {
                plan.Refuse(row, WorkRow.WriteError(new("forbidden")));
            }
            else
            {
                plan.Accept(row);
            }
        }

        return plan;
    }

    /// <summary>Stores a plan, or else a new plan. Returns the rows as <see cref="ToString"/> shows them.</summary>
    public string Admit(AdmissionPlan? plan = null)
    {
        foreach (var change in (plan ?? Plan()).GetChanges())
        {
            var index = _rows.FindIndex(row => row.Name == change.Row);
            var row = _rows[index];
            Assert.False(row.IsHeld, $"Row {row.Seq} is held, and was changed.");
            Assert.Equal(row.State, change.Expected);
            _rows.RemoveAt(index);
            if (change is { Update: { } moved, MovesToEnd: true })
            {
                Add(row.With(moved));
            }
            else if (change.Update is { } update)
            {
                _rows.Insert(index, row.With(update));
            }
        }

        return ToString();
    }

    /// <summary>Shows the number and the state of each row, and the minutes until it is due.</summary>
    public override string ToString() =>
        string.Join(", ", _rows.Select(row => $"{row.Seq} {row.State} {(row.Due - Now)?.TotalMinutes}".TrimEnd()));

    private static StoredMessage Create(WorkKind kind, string method, int? dueInMinutes, WorkState state, RowLinks? links)
    {
        var due = Now + (dueInMinutes * TimeSpan.FromMinutes(1));
        return new(Seq: 0, method, [.. "{}"u8])
        {
            Kind = kind,
            State = state,
            Due = due,
            ScheduledFor = due,
            Envelope = EnvelopeCodec.Write(new(method, []) { Links = links }),
        };
    }
}
