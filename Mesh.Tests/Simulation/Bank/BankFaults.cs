namespace Mesh.Tests.Simulation.Bank;

/// <summary>Draws the faults of one run, and causes them.</summary>
internal sealed class BankFaults(World world, KeyOwners owners, StoreServer server, ICallers callers, Func<string, BankNode> start)
{
    private static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(1);

    private readonly SeededRandom _random = world.Random.Fork();

    /// <summary>When the last fault is over.</summary>
    public TimeSpan HealedAt { get; private set; }

    /// <summary>Whether the database fails over once, and nothing else happens.</summary>
    public bool IsFailover { get; init; }

    /// <summary>Whether the database keeps all that it has committed.</summary>
    public bool ForgetsNothing { get; init; }

    /// <summary>Plans some faults that begin within this time, and may overlap.</summary>
    public void Draw(TimeSpan from, TimeSpan to)
    {
        HealedAt = to;
        if (IsFailover)
        {
            world.After(_random.Between(from, to) - world.Now, () => Restore(Heal(_random.SecondsByScale(0.2, 5))));
            return;
        }

        for (var count = _random.Next(1, 8); count > 0; count--)
        {
            world.After(_random.Between(from, to) - world.Now, CauseOne);
        }
    }

    private void CauseOne()
    {
        var lasts = Heal(_random.SecondsByScale(0.05, 5));
        var node = _random.Pick(owners.Live);
        var key = _random.Pick([.. owners.Keys]);
        switch (_random.Next(ForgetsNothing ? 13 : 14))
        {
            case 0 or 1:
                Kill(node, lasts);
                break;
            case 2 or 3:
                Freeze(node, lasts);
                break;
            case 4:
                owners.Contest(key, node);
                world.After(lasts, () => owners.Settle(key));
                break;
            case 5 or 6:
                owners.Move(key, node);
                break;
            case 7:
                node.Schedule(TimeSpan.Zero, node.StopIdle);
                break;
            case 8:
                world.Trace.Add($"the connections to the database are cut");
                server.Cut();
                break;
            case 9:
                world.Trace.Add($"the database crashes");
                server.Crash();
                world.After(lasts, server.Start);
                break;
            case 10:
                world.Trace.Add($"the database is slow");
                server.Slowness = lasts / 4;
                world.After(lasts, () => server.Slowness = TimeSpan.Zero);
                break;
            case 11 or 12:
                world.Trace.Add($"the database's answers to {node.Name} are late");
                server.HoldAnswers(node, Heal(_random.Seconds(2, 8)));
                for (var moment = 0; moment < 5; moment++) // others learn meanwhile what it has stored
                {
                    world.After(moment * SilentAfter / 2, () => callers.SendAtOnce(10));
                }

                break;
            default:
                Restore(lasts);
                break;
        }
    }

    /// <summary>Notes that a fault lasts so long.</summary>
    private TimeSpan Heal(TimeSpan lasts)
    {
        var over = world.Now + lasts + (2 * SilentAfter);
        HealedAt = over > HealedAt ? over : HealedAt;
        return lasts;
    }

    private void Kill(BankNode node, TimeSpan lasts)
    {
        if (owners.Live.Count == 1)
        {
            return;
        }

        world.Trace.Add($"{node.Name} is killed");
        node.Dispose();
        world.After(SilentAfter * _random.NextDouble(), () => owners.Replace(node));
        world.After(SilentAfter + lasts, () => owners.Add(start(node.Name)));
    }

    private void Freeze(BankNode node, TimeSpan lasts)
    {
        world.Trace.Add($"{node.Name} is frozen");
        node.Freeze();
        world.After(SilentAfter, () => owners.Replace(node));
        world.After(lasts, () =>
        {
            world.Trace.Add($"{node.Name} goes on");
            node.Resume();
            owners.Return(node);
        });
    }

    /// <summary>
    /// Gives the database what it had a moment ago, as a backup or a replica has it. Much happens before and after, so that numbers come again that
    /// nodes still work on.
    /// </summary>
    private void Restore(TimeSpan ago)
    {
        const int Many = 10;
        var (tables, time) = (server.Tables, world.Now);
        callers.SendAtOnce(Many);
        world.After(ago, () =>
        {
            world.Trace.Add($"the database is restored to {time}");
            callers.ForgetSince(time);
            server.RestartWith(tables);
            world.After(_random.SecondsByScale(0.01, 1), () =>
            {
                server.Start();
                callers.SendAtOnce(Many);
            });
        });
    }
}
