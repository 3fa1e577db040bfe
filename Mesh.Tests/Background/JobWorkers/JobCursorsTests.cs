using Mesh.Background;
using Mesh.Storage;

namespace Mesh.Tests.Background;

public sealed class JobCursorsTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    private readonly JobCursors _cursors = new();

    [Fact]
    public void Add_SeveralSearches_KeepsTheEarliestPositions()
    {
        _cursors.Add(new(9, Now));
        _cursors.Add(new(5, Now.AddSeconds(1)));
        _cursors.Add(new(null, null));

        Assert.Equal(new JobCursor(null, Now), _cursors.BeginTake());
        Assert.Equal(new JobCursor(5, null), _cursors.BeginTake());
        Assert.False(_cursors.HasWork);
    }

    [Fact]
    public void Take_BothKindsFillTheLimit_AlternatesAndContinuesAfterTheTakenRows()
    {
        _cursors.Add(new(1, Now));

        Assert.Equal(new JobCursor(null, Now), Take(Row(90, Now.AddSeconds(2)), Row(91, Now)));
        Assert.Equal(new JobCursor(1, null), Take(Row(7), Row(3)));
        Assert.Equal(new JobCursor(null, Now.AddSeconds(2)), Take()); // further jobs can have the same time
        Assert.Equal(new JobCursor(8, null), Take(Row(8)));
        Assert.False(_cursors.HasWork);
    }

    [Fact]
    public void OnEnqueued_AfterATake_LooksBackForLateCommitsButNotToTheStart()
    {
        _cursors.OnEnqueued();
        Take(Row(10_000));

        _cursors.OnEnqueued();

        Assert.InRange(_cursors.BeginTake().Ready!.Value, 9_000, 9_999);
    }

    [Fact]
    public void OnEnqueued_DuringATakeThatFindsNothing_CausesAnotherTake()
    {
        _cursors.OnEnqueued();
        _cursors.BeginTake();

        _cursors.OnEnqueued();
        _cursors.EndTake([], limit: 2);

        Assert.True(_cursors.HasWork);
    }

    private static WorkRow Row(long number, DateTimeOffset? due = null) => new(new("mail", "a"), new(number, "run", []) { Due = due });

    private JobCursor Take(params WorkRow[] rows)
    {
        var cursor = _cursors.BeginTake();
        _cursors.EndTake(rows, limit: 2);
        return cursor;
    }
}
