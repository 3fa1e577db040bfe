using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

public sealed class AddScheduleTests(ITestOutputHelper output) : ScheduleTest(output)
{
    [Fact]
    public void AddSchedule_WithAWrongNameOrTooManySchedules_Throws()
    {
        var mesh = new MeshBuilder();
        Add("first");

        Assert.Contains("is invalid", Assert.Throws<ArgumentException>(() => Add("First")).Message, StringComparison.Ordinal);
        Assert.Contains("already added", Assert.Throws<ArgumentException>(() => Add("first")).Message, StringComparison.Ordinal);
        for (var number = 2; number <= 200; number++)
        {
            Add($"s{number}");
        }

        Assert.Contains("IReminders.Cron", Assert.Throws<ArgumentException>(() => Add("last")).Message, StringComparison.Ordinal);

        void Add(string name) => mesh.AddSchedule<IChores>(name, Hourly, "UTC", chores => chores.Forward());
    }

    [Fact]
    public async Task Startup_WithInvalidSchedules_ReportsEach()
    {
        var exception = await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(mesh => mesh
            .AddSchedule<IChores>("syntax", "every day", "UTC", chores => chores.Forward())
            .AddSchedule<IChores>("long", new string('*', 4_097), "UTC", chores => chores.Forward())
            .AddSchedule<IChores>("never", "0 0 30 2 *", "UTC", chores => chores.Forward())
            .AddSchedule<IChores>("zone", Hourly, "Mars/Olympus", chores => chores.Forward())
            .AddSchedule<IChores>("large", Hourly, "UTC", chores => chores.Sweep(new string('x', 8_192)))
            .AddSchedule<IChores>("reads", Hourly, "UTC", chores => chores.Count())
            .AddSchedule<IChores>("empty", Hourly, "UTC", _ => Task.CompletedTask)
            .AddSchedule<IChores>("context", Hourly, "UTC", chores => chores.Forward(), options => options.WithContext(new Branch("oslo")))
            .AddSchedule<IAudit>("signal", Hourly, "UTC", audit => audit.Approve(new("anna")))
            .AddSchedule<IDisposable>("contract", Hourly, "UTC", _ => Task.CompletedTask)));

        (string Name, string Text)[] expected =
        [
            ("syntax", "every day"), ("long", "4096"), ("never", "No date matches"), ("zone", "tzdata"), ("large", "8192"),
            ("reads", "[ReadOnly]"), ("empty", "makes no call"), ("context", "AddContext"), ("signal", "StartAsync"), ("contract", "MeshService"),
        ];
        Assert.All(expected, error => Assert.Contains(
            error.Text, Assert.Single(exception.Faults, fault => fault.Contains($"'{error.Name}'", StringComparison.Ordinal)), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("mesh.state.store = memory", "AddSchedule needs a state store")]
    [InlineData("mesh.services.chores.state = memory", "'chores' cannot receive messages")]
    public async Task Startup_WithoutAStore_NamesTheRemedy(string hocon, string expected)
    {
        var exception = await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(Sweep(Hourly), hocon: hocon));

        Assert.Contains(expected, Assert.Single(exception.Faults), StringComparison.Ordinal);
    }

    [Fact]
    public void AddContext_WithTheNameOfTheDueTime_Throws() =>
        Assert.Throws<ArgumentException>(() => new MeshBuilder().AddContext<Branch>(options => options.Name = "mesh-due-time"));
}
