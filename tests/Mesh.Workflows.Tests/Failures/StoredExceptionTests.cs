using Mesh.Background;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Failures;

public sealed class StoredExceptionTests(ITestOutputHelper output) : FailingWorkTest(output)
{
    private const string Secret = "password=tiger";

    [Theory]
    [InlineData("on", true)]
    [InlineData("off", false)]
    public async Task Work_Fails_StoresTheExceptionsTextOnlyIfTheSettingIsOn(string setting, bool isStored)
    {
        await StartAsync(
            run => run.Context.StepAsync("pay", _ => Task.FromException<string>(CreateException()), new StepOptions { MaxAttempts = 1 }),
            hocon: $"mesh.state.store-exceptions = {setting}");
        Tour.Drive = _ => throw CreateException();
        Tour.Handle = () => throw CreateException();
        foreach (var kind in new[] { "job", "message", "reminder", "event" })
        {
            await BeginAsync(kind);
        }

        await PassHoursAsync(2);

        BackgroundItem[] failed = [.. await ListAsync("courier", BackgroundState.Failed), .. await ListAsync("job", BackgroundState.Failed)];
        Assert.Equal(5, failed.Length);
        Assert.All(failed, item =>
        {
            Assert.StartsWith("IOException: ", item.Error!.Summary, StringComparison.Ordinal);
            Assert.Equal(isStored, $"{item.Error.Summary} {item.Error.Details}".Contains(Secret, StringComparison.Ordinal));
        });
    }

    [Fact]
    public void Timeout_WhileTheSettingIsOff_KeepsMeshsExplanation()
    {
        var timeout = new DeliveryFailure("it timed out", Exception: CreateException()) { HasTimedOut = true };

        var stored = timeout.ToStored(default, storesExceptions: false);

        Assert.Equal(("it timed out", null), (stored.Summary, stored.Details));
    }

    private static InvalidOperationException CreateException() => new("The payment has failed.", new IOException(Secret));
}
