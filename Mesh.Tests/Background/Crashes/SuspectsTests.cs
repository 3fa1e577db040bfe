using Mesh.Background;
using Mesh.Tests.Support;
using Mesh.Tests.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Background;

/// <summary>How many suspects run on a node. The tests have no synchronization context, so each wait ends on the test's thread.</summary>
public sealed class SuspectsTests : IDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly ListLogger _log = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly Queue<Action> _turns = new();
    private readonly List<(SuspectGate Gate, MailStep Step)> _running = [];
    private readonly Suspects _suspects;

    public SuspectsTests() => _suspects = new(_clock, _log, new(new("node1", _clock, _log), default, cluster: null));

    public void Dispose() => _stopping.Dispose();

    [Fact]
    public Task Window_RoundsEndWithoutACrash_DoublesAndThenGrowsSlowly() => Task.Run(() =>
    {
        AddKeys(1_000, MailStep.RunAsSuspect);
        Assert.Equal(1_000, _suspects.Keys);

        var rounds = RunRounds().Select(round => round.Length).ToArray();

        Assert.Equal([8, 16, 32, 64, 128, 144], rounds[..6]);
        Assert.Equal((1_000, 10), (rounds.Sum(), rounds.Length));
    });

    [Fact]
    public Task Window_SuspectsOutlastTheProofTime_DoublesAlthoughNoneHasEnded() => Task.Run(() =>
    {
        AddKeys(30, MailStep.RunAsSuspect);

        _clock.Advance(PaceRules.ProofTime);
        _suspects.ReleaseProven();
        _turns.ToList().ForEach(turn => turn());
        _turns.Clear();

        Assert.Equal((8 + 16, 30), (_running.Count, _suspects.Keys));
        Assert.Equal([24, 6], RunRounds().Select(round => round.Length));
        Assert.Equal(0, _suspects.Keys);
    });

    [Fact]
    public Task SuspectsOfASecondCrash_AmongOtherSuspects_RunAloneAndLast() => Task.Run(() =>
    {
        AddKeys(3, MailStep.RunAlone);
        AddKeys(20, MailStep.RunAsSuspect);

        var rounds = RunRounds().ToArray();

        Assert.Equal([1, 9, 11, 1, 1], rounds.Select(round => round.Length));
        Assert.All(rounds.Where(round => round.Contains(MailStep.RunAlone)), round => Assert.Single(round));
    });

    [Fact]
    public Task InvitedKey_GetsNoTurn_DoesNotDelayTheNextKeyForLong() => Task.Run(() =>
    {
        AddKeys(3, MailStep.RunAlone);
        _running[0].Gate.Exit();
        Assert.Single(_turns);

        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(2, _turns.Count);
    });

    [Fact]
    public Task WaitingKeys_Stop_LeaveTheQueue() => Task.Run(() =>
    {
        AddKeys(5, MailStep.RunAlone);

        _stopping.Cancel();

        Assert.Single(RunRounds().ToArray());
        Assert.Equal(0, _suspects.Keys);
    });

    [Fact]
    public Task Recovery_IsOver_LogsTheCountAndResetsTheWindow() => Task.Run(() =>
    {
        AddKeys(37, MailStep.RunAsSuspect);
        Assert.Equal(37, RunRounds().Sum(round => round.Length));

        _clock.Advance(Suspects.QuietTime);
        _suspects.EndRecoveryIfQuiet();
        AddKeys(37, MailStep.RunAsSuspect);

        Assert.Equal(SuspectRules.FirstWindow, _running.Count);
        Mentions.Any(_log.All, "Crash suspects found");
        Mentions.Any(_log.All, "Crash suspects cleared", "37");
    });

    private void AddKeys(int count, MailStep step)
    {
        for (var key = 0; key < count; key++)
        {
            SuspectGate? gate = null;
            gate = new(_suspects, RequestTurn, _clock, TaskCreationOptions.None, _stopping.Token);
            RunTurn();

            Task RequestTurn()
            {
                _turns.Enqueue(RunTurn);
                return new TaskCompletionSource().Task;
            }

            void RunTurn()
            {
                if (gate!.TryEnter(step))
                {
                    _running.Add((gate, step));
                }
            }
        }
    }

    /// <summary>Ends all running suspects, and gives the invited keys their turns, until no suspect is left.</summary>
    private IEnumerable<MailStep[]> RunRounds()
    {
        while (_running.Count > 0)
        {
            yield return [.. _running.Select(suspect => suspect.Step)];
            _running.ForEach(suspect => suspect.Gate.Exit());
            _running.Clear();
            while (_turns.TryDequeue(out var turn))
            {
                turn();
            }
        }
    }
}
