using Akka.Actor;
using Mesh.Administration;
using Mesh.Coexistence.Tests.Hosting;
using Mesh.Coexistence.Tests.Recipes;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Coexistence.Tests.Journal;

/// <summary>What happens to an entity over its life, with the default timers of Akka.Persistence.Sql.</summary>
public sealed class EntityLifeTests(PostgresServer postgres)
    : Akka.TestKit.Xunit2.TestKit("akka.test.single-expect-default = 60s"), IClassFixture<PostgresServer>
{
    [PostgresFact]
    public async Task Projection_ManyKeysAppendOnTwoNodes_SeesEachEventOnceAndInOrder()
    {
        await using var rig = await CreateRigAsync();
        var mesh = await StartAsync(rig);
        await StartAsync(rig);
        var projection = rig.ProjectAsync("deposit", 2_000);

        await Task.WhenAll(Enumerable.Range(0, 200).Select(async key =>
        {
            for (var cents = 1; cents <= 10; cents++)
            {
                await mesh.Get<IVault>($"{key}").Add([cents]);
            }
        }));

        Assert.All((await projection).GroupBy(one => one.Id), key => Assert.Equal(Enumerable.Range(1, 10), key.Select(one => (int)one.Cents)));
    }

    [PostgresFact]
    public async Task Projection_CommitStallsLongerThanItWaitsForAGap_SeesTheEvent()
    {
        await using var rig = await CreateRigAsync();
        var vault = (await StartAsync(rig)).Get<IVault>("slow");
        await rig.RunAsync("""
            create sequence attempts;
            create function stall_once() returns trigger language plpgsql as
              $$ begin if nextval('attempts') = 1 then perform pg_sleep(15); end if; return new; end $$;
            create trigger stall_once after insert on journal for each row execute function stall_once()
            """);
        var projection = rig.ProjectAsync("deposit", 2);

        var late = vault.Add([1]).AsTask();
        await WaitForAsync(rig, "select is_called from attempts", "True");
        await VaultActors.RunAsync(rig.Plain, "quick", new Deposited(2));

        Assert.Equal(1, await late);
        Assert.Equal([1, 2], (await projection).Select(one => one.Cents).Order());
    }

    [PostgresFact]
    public async Task Calls_RepeatFailOrChangeNothingInSharedCommits_AppendAndTellOnceAndInOrder()
    {
        await using var rig = await CreateRigAsync();
        var mesh = await StartAsync(rig);
        var (vault, repeated) = (mesh.Get<IVault>("anna"), mesh.Get<IVault>("anna", new() { RequestId = "first" }));
        var listener = rig.Nodes.Hosts[0].GetSystem().ActorOf(Props.Create(() => new Relay(TestActor)));
        await repeated.AddAndTell(1, listener, -1);
        await repeated.AddAndTell(1, listener, -1);

        var calls = Enumerable.Range(0, 90).Select(number => vault.AddAndTell(1 - (number % 3), listener, number).AsTask()).ToArray();
        await Assert.ThrowsAsync<MeshException>(() => Task.WhenAll(calls));

        foreach (var number in Enumerable.Range(-1, 91).Where(number => number % 3 != 2))
        {
            await ExpectMsgAsync(number);
        }

        Assert.Equal((31, 31), (await vault.GetBalance(), await VaultActors.RunAsync(rig.Plain, "anna")));
    }

    [PostgresTheory]
    [InlineData("deleted", 2)]
    [InlineData("purged", 2)]
    [InlineData("never written", 0)]
    public async Task Move_ActorHasOnlyASnapshot_KeepsItsStateInBothDirections(string events, int count)
    {
        await using var rig = await CreateRigAsync();
        await VaultActors.RunAsync(rig.Plain, "anna", [.. Enumerable.Repeat(new Deposited(20), count), new Balance(40)]);
        await rig.RunAsync(events == "purged" ? "delete from journal" : "select");
        var vault = (await StartAsync(rig)).Get<IVault>("anna");

        Assert.Equal((40, 41, 43), (await vault.GetBalance(), await vault.Add([1]), await vault.Add([2])));

        Assert.Equal(43, await VaultActors.RunAsync(rig.Plain, "anna"));
        Assert.Equal($"{count + 2}", await rig.RunAsync("select max(sequence_number) from journal"));
    }

    [PostgresFact]
    public async Task Move_FirstChangeHasNoEvent_KeepsThatChange()
    {
        await using var rig = await CreateRigAsync();
        await VaultActors.RunAsync(rig.Plain, "anna", new Deposited(1), new Deposited(2), new Deposited(4));
        await rig.RunAsync("update journal set writer_uuid = 'another node' where sequence_number = 2"); // the next event needs a new writer ID
        var recovered = await VaultActors.RunAsync(rig.Plain, "anna");
        var vault = (await StartAsync(rig)).Get<IVault>("anna");

        Assert.Equal((recovered, recovered), (await vault.Inspect(), await vault.Inspect()));
        await vault.AddWithoutEvent(10);

        Assert.Equal((recovered + 10, recovered + 110), (await vault.GetBalance(), await vault.Add([100])));
        Assert.Equal(recovered + 100, await VaultActors.RunAsync(rig.Plain, "anna"));
    }

    [PostgresFact]
    public async Task Move_SnapshotInOtherTablesIsRecoveredIntoACollection_KeepsTheChangesAcrossARestart()
    {
        await using var rig = await CreateRigAsync("table-mapping = postgresql");
        await VaultActors.RunAsync(rig.Plain, "anna", new Balance(40));
        var shelf = (await StartAsync(rig, configure: AddShelves)).Get<IShelf>("anna");
        Assert.Equal((41, 43), (await shelf.Add(1), await shelf.Add(2)));

        await rig.Nodes.StopAsync(rig.Nodes.Hosts[0]);

        Assert.Equal(47, await (await StartAsync(rig, configure: AddShelves)).Get<IShelf>("anna").Add(4));

        static void AddShelves(MeshBuilder mesh) => mesh.AddService<IShelf, ShelfService>().AddJournal<IShelf>(key => $"vault-{key}");
    }

    [PostgresFact]
    public async Task Move_FirstCallClearsOrChangesByAnotherPath_KeepsThatChange()
    {
        await using var rig = await CreateRigAsync();
        string[] keys = ["cleared", "message", "reminder", "burst"];
        await Task.WhenAll(keys.Select(key => VaultActors.RunAsync(rig.Plain, key, new Deposited(5))));
        var mesh = await StartAsync(rig);

        await mesh.Get<IVault>("cleared").ClearAndAdd(1);
        await mesh.Get<IVault>("message").AddWithoutEventByMessageOrReminder(2, usesReminder: false);
        await mesh.Get<IVault>("reminder").AddWithoutEventByMessageOrReminder(3, usesReminder: true);
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => mesh.Get<IVault>("burst").AddWithoutEvent(1).AsTask()));
        await WaitForAsync(rig, "select count(state) from mesh_state where service = 'vault'", "4");

        var balances = await Task.WhenAll(keys.Select(key => mesh.Get<IVault>(key).Inspect().AsTask()));
        Assert.Equal([1, 7, 8, 25], balances);
    }

    [PostgresFact]
    public async Task Move_MethodAppendsBeforeItRecovers_Fails()
    {
        await using var rig = await CreateRigAsync();
        await VaultActors.RunAsync(rig.Plain, "anna", new Deposited(5));
        var vault = (await StartAsync(rig)).Get<IVault>("anna");

        await Assert.ThrowsAsync<MeshException>(async () => await vault.AddBeforeRecovery(1));
        await vault.Add([2]);
        await vault.AddBeforeRecovery(1);

        Assert.Equal((8, 8), (await vault.GetBalance(), await VaultActors.RunAsync(rig.Plain, "anna")));
    }

    [PostgresFact]
    public async Task Move_ActorStillRuns_OnlyOneWriterGetsEachNumber()
    {
        await using var rig = await CreateRigAsync();
        var vault = (await StartAsync(rig)).Get<IVault>("anna");
        var actor = rig.Plain.ActorOf(Props.Create(() => new VaultActor("anna")));
        await actor.Ask<long>(new Deposited(1), RealNodes.Patience);
        await vault.Add([2]);

        actor.Tell(new Deposited(1000), ActorRefs.NoSender);
        await actor.WatchAsync().WaitAsync(RealNodes.Patience);
        await VaultActors.RunAsync(rig.Plain, "anna", new Deposited(4));

        Assert.Equal((15, 15), (await vault.Add([8]), await VaultActors.RunAsync(rig.Plain, "anna")));
    }

    [PostgresTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Remove_KeyIsUsedAgain_BeginsEmptyAndContinuesTheNumbers(bool deletesKey)
    {
        await using var rig = await CreateRigAsync();
        await VaultActors.RunAsync(rig.Plain, "old", new Deposited(5));
        var mesh = await StartAsync(rig);
        await mesh.Get<IVault>("new").Add([5]);

        foreach (var vault in new[] { mesh.Get<IVault>("new"), mesh.Get<IVault>("old") })
        {
            await vault.Remove(deletesKey);
            Assert.Equal((0, 1), (await vault.GetBalance(), await vault.Add([1])));
        }

        await mesh.Get<IVault>("unused").Remove(deletesKey);
        Assert.Equal(("1 1 2 2", "2"), (await rig.ReadNumbersAsync(), await rig.RunAsync("select count(reminders) from mesh_state where service = 'vault'")));
    }

    [PostgresFact]
    public async Task Expiry_KeyIsUsedAgain_BeginsEmptyAndContinuesTheNumbers()
    {
        await using var rig = await CreateRigAsync();
        var vault = (await StartAsync(rig, configure: mesh => mesh.Set("mesh.services.vault.expire-after", "2s"))).Get<IVault>("anna");
        await vault.Add([5]);

        await WaitForAsync(rig, "select count(*) from mesh_state where service = 'vault' and (state is not null or wake is not null)", "0");

        Assert.Equal((0, 1, "1 2"), (await vault.GetBalance(), await vault.Add([1]), await rig.ReadNumbersAsync()));
    }

    [PostgresFact]
    public async Task Deployment_ChangesThePersistenceId_RefusesOnlyTheKeysThatHaveAnother()
    {
        await using var rig = await CreateRigAsync();
        var mesh = await StartAsync(rig);
        await Task.WhenAll(mesh.Get<IVault>("anna").Add([5]).AsTask(), mesh.Get<IVault>("kept").Add([5]).AsTask());
        await rig.Nodes.StopAsync(rig.Nodes.Hosts[0]);
        mesh = await StartAsync(rig, key => key == "kept" ? "vault-kept" : $"safe-{key}");
        var vault = mesh.Get<IVault>("anna");

        await Assert.ThrowsAsync<MeshException>(async () => await vault.AddBeforeRecovery(1));
        await Assert.ThrowsAsync<MeshException>(async () => await vault.GetBalance());
        await Assert.ThrowsAsync<MeshException>(async () => await vault.Remove(deletesKey: true));

        Mentions.All(rig.Nodes.AllLogs, "AddJournal returns 'safe-anna', but the key's events are stored under 'vault-anna'");
        Assert.Equal((6, 1), (await mesh.Get<IVault>("kept").Add([1]), await mesh.Get<IVault>("new").Add([1])));
    }

    [PostgresFact]
    public async Task Import_ExportIsOlderThanTheJournal_RecoversFromTheJournal()
    {
        await using var rig = await CreateRigAsync();
        var vault = (await StartAsync(rig)).Get<IVault>("anna");
        var node = rig.Nodes.Hosts[0].Services;
        var archive = node.GetRequiredService<StoreConnection>().Store.Archive;
        await vault.Add([1]);
        var export = new List<StoredItem>();
        await foreach (var item in archive.ExportAsync("vault", "anna", long.MaxValue, CancellationToken.None))
        {
            export.Add(item);
        }

        await vault.Add([2]);

        await KeyRefresh.RunAsync(node.GetRequiredService<MeshClient>(), await archive.ImportAsync(export, ImportMode.Replace));

        Assert.Equal((3, 7, "1 2 3"), (await vault.GetBalance(), await vault.Add([4]), await rig.ReadNumbersAsync()));
    }

    [PostgresFact]
    public async Task Append_FromAMessageAReminderAndANestedCall_StoresEachEventUnderItsKey()
    {
        await using var rig = await CreateRigAsync();
        await VaultActors.RunAsync(rig.Plain, "anna", new Deposited(1000));
        var vault = (await StartAsync(rig)).Get<IVault>("anna");

        await vault.AddByEachPath("ben");
        await WaitForAsync(rig, "select count(*) from journal", "4");

        Assert.Equal((1011, 1011, 100), (await vault.GetBalance(), await VaultActors.RunAsync(rig.Plain, "anna"), await VaultActors.RunAsync(rig.Plain, "ben")));
    }

    [PostgresTheory]
    [InlineData("")]
    [InlineData("tag-write-mode = Csv, tag-read-mode = Csv")]
    public async Task Append_AdapterReplacesTheEventAndAddsAnOddTag_ProjectionSeesTheAdaptedEvent(string settings)
    {
        const string Tag = "Ünï \"q\", 'x' {a}";
        await using var rig = await CreateRigAsync(settings);
        var vault = (await StartAsync(rig)).Get<IVault>("anna");

        await vault.Withdraw(1, $"{Tag}2");
        await vault.Withdraw(2, Tag);

        Assert.Equal([("vault-anna", 2, -2)], await rig.ProjectAsync(Tag, 1));
    }

    [PostgresFact]
    public async Task Append_ThousandsOfEventsOrAnInvalidTag_StoresAllOrNothing()
    {
        await using var rig = await CreateRigAsync();
        var vault = (await StartAsync(rig)).Get<IVault>("anna");

        await vault.Add([.. Enumerable.Repeat(1L, 3_000)]);
        await Assert.ThrowsAsync<MeshException>(async () => await vault.Withdraw(1, "a\0b"));

        Assert.Equal((3_000, 3_000), (await vault.GetBalance(), await VaultActors.RunAsync(rig.Plain, "anna")));
        Assert.Equal("6000", await rig.RunAsync("select count(*) from tags"));
    }

    [PostgresFact]
    public async Task Append_ListOfStructs_FailsInsteadOfStoringOneEvent()
    {
        await using var rig = await CreateRigAsync();
        var vault = (await StartAsync(rig)).Get<IVault>("anna");

        await Assert.ThrowsAsync<MeshException>(async () => await vault.ChargeFees(casts: false));
        await vault.ChargeFees(casts: true);

        Assert.Equal("1 2 3 4 5", await rig.ReadNumbersAsync());
    }

    private static Task WaitForAsync(JournalRig rig, string sql, string expected) =>
        Eventually.Async(async () => await rig.RunAsync(sql) == expected, () => rig.Nodes.AllLogs, RealNodes.Patience);

    private static async Task<IMesh> StartAsync(JournalRig rig, Func<string, string>? getPersistenceId = null, Action<MeshBuilder>? configure = null)
    {
        var host = await rig.Nodes.StartAsync(mesh =>
        {
            rig.AddPlugin(mesh).AddService<IVault, VaultService>().AddJournal<IVault>(getPersistenceId ?? (key => $"vault-{key}"));
            mesh.AllowMessages(typeof(Balance), typeof(Fee));
            configure?.Invoke(mesh);
        });
        return host.Services.GetRequiredService<IMesh>();
    }

    private Task<JournalRig> CreateRigAsync(string settings = "") => JournalRig.CreateAsync(postgres, settings, hasFastTimers: false);

    private sealed class Relay : ReceiveActor
    {
        public Relay(IActorRef target) => ReceiveAny(target.Forward);
    }
}
