namespace Mesh.TestKit.Tests;

/// <summary>A card that can be charged.</summary>
[MeshService("card")]
public interface ICard
{
    ValueTask Charge(int cents);

    [ReadOnly]
    ValueTask<int> Charged();
}

public sealed record CardState
{
    public int Cents { get; init; }
}

internal sealed class CardService(IState<CardState> state) : ICard
{
    public ValueTask Charge(int cents)
    {
        state.Value = new() { Cents = state.Value.Cents + cents };
        return default;
    }

    public ValueTask<int> Charged() => new(state.Value.Cents);
}

/// <summary>Passes charges on, and keeps nothing of them itself.</summary>
[MeshService("bank")]
public interface IBank
{
    ValueTask Charge(string card, int cents);
}

internal sealed class BankService(IState<CardState> state, IMesh mesh) : IBank
{
    public async ValueTask Charge(string card, int cents)
    {
        _ = state.Value;
        await mesh.Get<ICard>(card).Charge(cents);
    }
}

/// <summary>Charges a card at regular times, and then sends an invoice, which may fail.</summary>
[MeshService("billing")]
public interface IBilling
{
    ValueTask Begin();

    ValueTask Charge();
}

/// <summary>Whether invoices can be sent.</summary>
internal sealed class MailServer
{
    public bool IsDown { get; set; }

    /// <summary>Whether it takes an invoice, and never answers.</summary>
    public bool Hangs { get; set; }

    public int Asked { get; set; }
}

internal sealed class BillingService(IReminders<IBilling> reminders, IMesh mesh, MeshKey key, MailServer mail) : IBilling
{
    public static readonly TimeSpan Period = TimeSpan.FromHours(3);

    public ValueTask Begin()
    {
        reminders.Set("charge", Period, billing => billing.Charge());
        return default;
    }

    public async ValueTask Charge()
    {
        reminders.Set("charge", Period, billing => billing.Charge());
        await mesh.Get<ICard>(key.Value).Charge(10);
        await mesh.Get<IBank>("central").Charge(key.Value, 1);
        mail.Asked++;
        if (mail.Hangs)
        {
            await new TaskCompletionSource().Task;
        }

        if (mail.IsDown)
        {
            throw new TimeoutException("The mail server is down.");
        }
    }
}
