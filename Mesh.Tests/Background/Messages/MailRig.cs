using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Serialization;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Storage.Sqlite;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Background;

/// <summary>Accounts in an SQLite file that send messages to each other, and remind themselves. Time stands still until the test moves it.</summary>
internal sealed class MailRig : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
    private readonly TypedService _service;
    private StateStore _open = null!;

    private MailRig(bool holdsReminders)
    {
        Database = new(new SqliteDatabase(_directory));
        Node = new NodeContext("node1", Clock, NullLogger.Instance);
        Store = CreateStore(holdsReminders);
        var service = ServiceClass.Read(BuiltInFeatures.All, typeof(IAccount), typeof(AccountService)).Class!;
        var provider = new ServiceCollection().AddCallServices().AddSingleton(this).BuildServiceProvider();
        _service = TestServices.Create(service, provider, 1_000, Clock);
    }

    public FakeTimeProvider Clock { get; } = new();

    public BreakableDatabase Database { get; }

    public NodeContext Node { get; }

    public TestKeys Store { get; private set; }

    /// <summary>The settings of the keys that are activated next.</summary>
    public ServiceDefinition Settings { get; set; } = TestOptions.Of().ServiceDefaults with { Name = "account", Type = typeof(KeyedActor) };

    /// <summary>The cluster as the node sees it.</summary>
    public MeshView View { get; set; } = MeshView.Empty;

    /// <summary>Called when a key is notified of its messages.</summary>
    public Func<DurableKey, Task> OnNotice { get; set; } = _ => Task.CompletedTask;

    /// <summary>Called in the method <c>deposit</c>.</summary>
    public Func<int, CancellationToken, Task> OnDeposit { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>How often the method <c>transfer</c> has run.</summary>
    public int Transfers { get; set; }

    public static async Task<MailRig> StartAsync(bool holdsReminders = false)
    {
        var rig = new MailRig(holdsReminders);
        rig._open = await StateStore.OpenAsync(rig.Database, new StoreOptions { MaxStateBytes = 10_000, Clock = rig.Clock }, default);
        rig.Store.Connection.Use(rig._open);
        return rig;
    }

    /// <summary>Writes a key's row directly, as another version of the service might have stored it.</summary>
    public async Task StoreAsync(string key, string? state, string? reminders = null, DateTimeOffset? wake = null)
    {
        var claimed = await _open.ClaimAsync(new("account", key), default);
        var commit = new KeyCommit
        {
            Before = new(new("account", key), claimed.Claim, claimed.Stored.Version),
            State = state is null ? null : Encoding.UTF8.GetBytes(state),
            Reminders = reminders is null ? null : Encoding.UTF8.GetBytes(reminders),
            Wake = wake,
        };
        Assert.Equal(CommitOutcome.Committed, (await _open.CommitAsync(commit, default)).Outcome);
    }

    /// <summary>Acts as if the process had ended. The keys that are activated next belong to a new process.</summary>
    public void EndProcess()
    {
        Store = CreateStore(Store.Get<KeySettings>().HoldsReminders);
        Store.Connection.Use(_open);
    }

    /// <summary>Activates a key on a new owner.</summary>
    public Account Activate(string key, CancellationToken stopping = default)
    {
        var host = new KeyedHost(Settings, 1_000, Clock, new(Clock, TimeSpan.FromMinutes(1)));
        var served = new ServedKey(host, host.NewActivation(key));
        return new(key, Store.Handlers.CreateDurable<Balance>(_service, new DurableKey("account", key), served, stopping));
    }

    public async ValueTask DisposeAsync()
    {
        Database.Mend();
        await _open.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    private TestKeys CreateStore(bool holdsReminders)
    {
        var settings = new KeySettings(MaxPayloadBytes: 1_000) { HoldsReminders = holdsReminders };
        return new(new SqliteStoreProvider("a file"), Node, settings, () => View, key => OnNotice(key));
    }
}

/// <summary>One activation of a key.</summary>
internal sealed record Account(string Key, DurableKeyHandler<Balance> Content)
{
    /// <summary>Sends a request, and returns its reply as text.</summary>
    public async Task<string> Ask(string method, string arguments = "")
    {
        var payload = TypedCall.ToPayload(method, Encoding.UTF8.GetBytes(arguments));
        var request = CreateRequest(payload, Content.Classify(payload));
        return Show(await (request.Kind.IsReadOnly() ? Content.ReadAsync(request, default) : Content.HandleAsync(request, default)));
    }

    /// <summary>Runs one mailbox turn.</summary>
    public async Task<string> Look(CancellationToken cancellation = default) =>
        Show(await Content.HandleAsync(CreateRequest(KeyCalls.Mail, RequestKind.MailboxTurn), cancellation));

    private Request CreateRequest(ReadOnlyMemory<byte> payload, RequestKind kind) =>
        new("account", Key, payload, TimeSpan.FromSeconds(60)) { Kind = kind };

    private static string Show(in Reply reply) => reply.Reason == Reason.None
        ? Encoding.UTF8.GetString(reply.Payload.Span)
        : $"{reply.Outcome ?? Outcome.Refused} {reply.Reason} {reply.Detail}";
}

public sealed record Balance
{
    public int Cents { get; init; }

    /// <summary>The deposited amounts, in order.</summary>
    public string Deposits { get; init; } = "";

    /// <summary>The last deposit.</summary>
    public ImmutableList<Entry> Last { get; init; } = [];

    /// <summary>Infinite after a deposit of zero cents. JSON cannot represent that value.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double Ratio { get; init; }
}

public sealed record Entry(int Cents);

[MeshService("account")]
public interface IAccount
{
    ValueTask Transfer(string to, int cents, bool fails = false);

    ValueTask Deposit(int cents, CancellationToken cancellation = default);

    ValueTask Save(int cents, int inSeconds, string name = "save");

    ValueTask<bool> Forget(string name = "save");

    [ReadOnly]
    ValueTask<string> Show();

    [ReadOnly]
    ValueTask SendAnyway();
}

internal sealed class AccountService(IState<Balance> state, IMessages messages, IReminders<IAccount> reminders, MailRig rig) : IAccount
{
    public ValueTask Transfer(string to, int cents, bool fails)
    {
        rig.Transfers++;
        state.Value = state.Value with { Cents = state.Value.Cents - cents };
        messages.To<IAccount>(to).Send(account => account.Deposit(cents));
        return fails ? throw new TimeoutException("as asked") : default;
    }

    public async ValueTask Deposit(int cents, CancellationToken cancellation)
    {
        state.Value = state.Value with
        {
            Cents = state.Value.Cents + cents,
            Deposits = $"{state.Value.Deposits} {Write(cents)}",
            Last = [new(cents)],
            Ratio = cents == 0 ? double.PositiveInfinity : state.Value.Ratio,
        };
        await rig.OnDeposit(cents, cancellation);
    }

    private static string Write(int cents) => cents < 10_000 ? $"{cents}" : new('x', cents);

    public ValueTask Save(int cents, int inSeconds, string name)
    {
        reminders.Set(name, TimeSpan.FromSeconds(inSeconds), account => account.Deposit(cents));
        return default;
    }

    public ValueTask<bool> Forget(string name) => new(reminders.Cancel(name));

    public ValueTask<string> Show() => new($"{state.Value.Cents}:{state.Value.Deposits} {string.Join(' ', reminders.All.Keys)}".Trim());

    public ValueTask SendAnyway()
    {
        messages.To<IAccount>("b").Send(account => account.Deposit(1));
        return default;
    }
}
