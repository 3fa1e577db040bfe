namespace Mesh.Tests.Background;

/// <summary>A test in which the account <c>a</c> sends messages to <c>b</c>.</summary>
public abstract class MailTest : IAsyncLifetime
{
    private protected MailRig Rig { get; private set; } = null!;

    private protected Account Sender { get; private set; } = null!;

    private protected Account Receiver { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        Rig = await MailRig.StartAsync();
        (Sender, Receiver) = (Rig.Activate("a"), Rig.Activate("b"));
    }

    public async Task DisposeAsync() => await Rig.DisposeAsync();

    private protected async Task PayAsync(params int[] cents)
    {
        foreach (var one in cents)
        {
            Assert.Equal("", await Sender.Ask("transfer", $$"""{"to":"b","cents":{{one}}}"""));
        }
    }
}
