using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Mesh.Coexistence.Tests.Recipes;

namespace Mesh.Coexistence.Tests.Journal;

[MeshService("vault")]
public interface IVault
{
    /// <summary>Appends an event for each amount, and returns the balance.</summary>
    ValueTask<long> Add(long[] amounts);

    /// <summary>Appends nothing for 0, and fails for a negative amount.</summary>
    ValueTask AddAndTell(long amount, IActorRef listener, int message);

    ValueTask AddBeforeRecovery(long amount);

    ValueTask AddWithoutEvent(long amount);

    ValueTask AddByEachPath(string otherKey);

    ValueTask Withdraw(long amount, string tag);

    ValueTask ChargeFees(bool casts);

    ValueTask Remove(bool deletesKey);

    ValueTask<long> ClearAndAdd(long amount);

    ValueTask AddWithoutEventByMessageOrReminder(long amount, bool usesReminder);

    /// <summary>Could change the key, but does not.</summary>
    ValueTask<long> Inspect();

    [ReadOnly]
    ValueTask<long> GetBalance();
}

[MeshService("shelf")]
public interface IShelf
{
    /// <summary>Appends nothing, and returns the balance.</summary>
    ValueTask<long> Add(long amount);
}

public sealed record Withdrawn(long Cents, string Tag);

public readonly record struct Fee(long Cents);

/// <summary>Follows the recipe of the manual, and shares its persistence IDs with <see cref="VaultActor"/>.</summary>
public sealed class VaultService(
    IState<AccountState> state, MeshKey key, IAkkaJournal journal, IActors actors, IMessages messages, IReminders<IVault> reminders,
    IMesh mesh, ActorSystem system) : IVault
{
    public async ValueTask<long> Add(long[] amounts)
    {
        await AddWithoutEvent(amounts.Sum());
        journal.Append(amounts.Select(amount => new Deposited(amount)));
        return state.Value.Cents;
    }

    public async ValueTask AddAndTell(long amount, IActorRef listener, int message)
    {
        actors.Tell(listener, message);
        if (amount != 0)
        {
            await Add([amount]);
        }

        ArgumentOutOfRangeException.ThrowIfNegative(amount);
    }

    public ValueTask AddBeforeRecovery(long amount)
    {
        journal.Append(new Deposited(amount));
        return AddWithoutEvent(amount);
    }

    public async ValueTask AddWithoutEvent(long amount) => state.Value = new() { Cents = await GetBalance() + amount };

    public async ValueTask AddByEachPath(string otherKey)
    {
        messages.To<IVault>(key.Value).Send(vault => vault.Add([1]));
        reminders.Set("interest", TimeSpan.FromMilliseconds(100), vault => vault.Add([10]));
        await mesh.Get<IVault>(otherKey).Add([100]);
    }

    public async ValueTask Withdraw(long amount, string tag)
    {
        await AddWithoutEvent(-amount);
        journal.Append(new Withdrawn(amount, tag));
    }

    public ValueTask ChargeFees(bool casts)
    {
        List<Fee> fees = [new(1), new(2)];
        if (casts)
        {
            journal.Append(fees.Cast<object>());
            journal.Append("a text", new byte[] { 1 }, new List<int> { 1 }); // each of these is one event
        }
        else
        {
            journal.Append(fees);
        }

        return default;
    }

    public ValueTask Remove(bool deletesKey)
    {
        Action remove = deletesKey ? state.DeleteKey : state.Clear;
        remove();
        return default;
    }

    public ValueTask<long> ClearAndAdd(long amount)
    {
        state.Clear();
        return Add([amount]);
    }

    public ValueTask AddWithoutEventByMessageOrReminder(long amount, bool usesReminder)
    {
        if (usesReminder)
        {
            reminders.Set("interest", TimeSpan.FromMilliseconds(100), vault => vault.AddWithoutEvent(amount));
        }
        else
        {
            messages.To<IVault>(key.Value).Send(vault => vault.AddWithoutEvent(amount));
        }

        return default;
    }

    public ValueTask<long> Inspect() => GetBalance();

    public async ValueTask<long> GetBalance() => await journal.IsAheadAsync() ? await VaultActors.RunAsync(system, key.Value) : state.Value.Cents;
}

/// <summary>Recovers the state of <see cref="VaultActor"/> into a collection.</summary>
public sealed class ShelfService(IStateMap<string, long> amounts, MeshKey key, IAkkaJournal journal, ActorSystem system) : IShelf
{
    public async ValueTask<long> Add(long amount)
    {
        var cents = amount + (await journal.IsAheadAsync() ? await VaultActors.RunAsync(system, key.Value) : await amounts.GetAsync("cents"));
        amounts.Set("cents", cents);
        return cents;
    }
}

/// <summary>A persistent actor that can also save a snapshot, and delete its events.</summary>
public sealed class VaultActor : ReceivePersistentActor
{
    private long _cents;
    private IActorRef _waiting = ActorRefs.Nobody;

    public VaultActor(string key)
    {
        PersistenceId = $"vault-{key}";
        Recover<SnapshotOffer>(offer => _cents = ((Balance)offer.Snapshot).Cents);
        Recover<Deposited>(deposited => _cents += deposited.Cents);
        Command<Deposited>(deposit => Persist(deposit, deposited => Sender.Tell(_cents += deposited.Cents)));
        Command<Balance>(snapshot =>
        {
            (_cents, _waiting) = (snapshot.Cents, Sender);
            SaveSnapshot(snapshot);
        });
        Command<SaveSnapshotSuccess>(saved => DeleteMessages(saved.Metadata.SequenceNr));
        Command<DeleteMessagesSuccess>(_ => _waiting.Tell(_cents));
        Command<GetBalance>(_ => Sender.Tell(_cents));
    }

    public override string PersistenceId { get; }
}

internal static class VaultActors
{
    /// <summary>Lets the actor recover and handle the commands, and returns its balance.</summary>
    public static async Task<long> RunAsync(ActorSystem system, string key, params object[] commands)
    {
        var (actor, patience) = (system.ActorOf(Props.Create(() => new VaultActor(key))), TimeSpan.FromSeconds(30));
        foreach (var command in commands)
        {
            await actor.Ask<long>(command, patience);
        }

        var cents = await actor.Ask<long>(new GetBalance(key), patience);
        system.Stop(actor);
        return cents;
    }
}

public sealed class WithdrawalAdapter : IWriteEventAdapter
{
    public string Manifest(object evt) => "v2";

    public object ToJournal(object evt) => new Tagged(new Deposited(-((Withdrawn)evt).Cents), [((Withdrawn)evt).Tag]);
}
