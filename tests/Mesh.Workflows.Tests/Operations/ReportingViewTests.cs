using System.Security.Claims;
using Microsoft.Data.Sqlite;

namespace Mesh.Workflows.Tests;

/// <summary>The store's view recognizes a request context by the JSON that workflows write, so both must change together.</summary>
public sealed class ReportingViewTests
{
    [MeshService("greeting")]
    internal interface IGreeting : IWorkflow<string>;

    [Fact]
    public async Task EntryView_InstanceStartedByAUser_ShowsTheInputButNoClaims()
    {
        var directory = Directory.CreateTempSubdirectory("mesh-view-");
        var options = new MeshTestOptions { Hocon = $"mesh.state {{ store = sqlite, directory = \"\"\"{directory.FullName}\"\"\" }}" };
        await using (var cluster = await MeshTestCluster.StartAsync(1, TimeProvider.System, mesh => mesh.AddWorkflow<IGreeting, Greeting>(), options))
        {
            var user = MeshUser.From(new ClaimsPrincipal(new ClaimsIdentity([new Claim("email", "private-claim")], "test")));
            await cluster.WithContext(user).Get<IGreeting>("a").StartAsync("public-input");
        }

        var file = directory.GetFiles("state.db", SearchOption.AllDirectories).Single();
        using (var store = new SqliteConnection($"Data Source={file.FullName};Pooling=false"))
        {
            store.Open();
            using var command = store.CreateCommand();
            command.CommandText = """
                select (select count(*) from mesh_entry where cast(value as text) like '%private-claim%') || ' stored, '
                    || (select count(*) from mesh_entry_view where value like '%private-claim%') || ' shown, '
                    || (select count(*) from mesh_entry_view where value like '%public-input%') || ' input'
                """;

            Assert.Equal("1 stored, 0 shown, 1 input", command.ExecuteScalar());
        }

        directory.Delete(recursive: true);
    }

    internal sealed class Greeting : IWorkflowDefinition<string>
    {
        public Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
