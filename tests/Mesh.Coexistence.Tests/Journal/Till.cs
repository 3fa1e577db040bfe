using Akka.Persistence.Journal;
using Mesh.Coexistence.Tests.Recipes;

namespace Mesh.Coexistence.Tests.Journal;

[MeshService("till")]
public interface ITill
{
    /// <summary>Appends an event for each amount, and returns the balance.</summary>
    ValueTask<long> Add(long[] amounts);

    ValueTask AddWithoutRecovery(long amount);

    ValueTask AddAndThrow(long amount);

    ValueTask AddWithTag(long amount, string tag);

    ValueTask AddByMessage(long amount);

    ValueTask AddAndDelete(long amount);

    [ReadOnly]
    ValueTask AddInRead();

    [ReadOnly]
    ValueTask<long> GetBalance();
}

[MeshService("audited-till")]
public interface IAuditedTill
{
    ValueTask Add(long amount, int auditId);
}

/// <summary>Shares its persistence IDs and events with <see cref="AccountActor"/>.</summary>
public sealed class TillService(IState<AccountState> state, MeshKey key, IAkkaJournal journal, IMessages messages, AccountRecovery recovery) : ITill
{
    public async ValueTask<long> Add(long[] amounts)
    {
        state.Value = new() { Cents = await GetBalance() + amounts.Sum() };
        journal.Append(amounts.Select(amount => new Deposited(amount)));
        return state.Value.Cents;
    }

    public ValueTask AddWithoutRecovery(long amount) => Book(amount, new Deposited(amount));

    public async ValueTask AddAndThrow(long amount)
    {
        await Add([amount]);
        throw MeshException.Refused("failed", "The method has failed.");
    }

    public ValueTask AddWithTag(long amount, string tag) => Book(amount, new Tagged(new Deposited(amount), [tag]));

    public ValueTask AddByMessage(long amount)
    {
        messages.To<ITill>(key.Value).Send(till => till.AddWithoutRecovery(amount));
        return default;
    }

    public ValueTask AddAndDelete(long amount)
    {
        journal.Append(new Deposited(amount));
        state.DeleteKey();
        return default;
    }

    public ValueTask AddInRead()
    {
        journal.Append(new Deposited(1));
        return default;
    }

    public async ValueTask<long> GetBalance() => (await journal.IsAheadAsync() ? await recovery.ReadAsync(key.Value) : state.Value).Cents;

    private ValueTask Book(long amount, object payload)
    {
        state.Value = new() { Cents = state.Value.Cents + amount };
        journal.Append(payload);
        return default;
    }
}

/// <summary>Has no state, appends through a dependency, and writes a table in the same commit.</summary>
public sealed class AuditedTillService(Bookkeeper bookkeeper, IMeshTransaction transaction) : IAuditedTill
{
    public async ValueTask Add(long amount, int auditId)
    {
        bookkeeper.Book(amount);
        await using var command = (await transaction.GetAsync()).Connection!.CreateCommand();
        command.CommandText = $"insert into audit values ({auditId})";
        await command.ExecuteNonQueryAsync();
    }
}

public sealed class Bookkeeper(IAkkaJournal journal)
{
    public void Book(long amount) => journal.Append(new Deposited(amount));
}

public sealed class DepositTagger : IWriteEventAdapter
{
    public string Manifest(object evt) => "";

    public object ToJournal(object evt) => new Tagged(evt, ["deposit", "money"]);
}
