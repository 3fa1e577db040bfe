using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Hosting;
using Mesh;
using Mesh.FailureDetection;
using Microsoft.Extensions.Time.Testing;

namespace Garage;

public static class DeskEndpoints
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public static RouteGroupBuilder MapBackgroundWork(this RouteGroupBuilder desk)
    {
        desk.MapGet("/journal", (Site site) => site.Journal);
        desk.MapPost("/open", (string gate, Site site) => site.Open(gate));
        desk.MapPost("/repair", (string id, IMesh mesh) => mesh.SendAsync(messages => messages.Job<IWorkshop>(id).Enqueue(jobs => jobs.Repair(id))));
        desk.MapPost("/sync", (string id, string item, IMesh mesh) =>
            mesh.SendAsync(messages => messages.Job<IWorkshop>(id).Enqueue(jobs => jobs.Sync(item))));
        desk.MapPost("/poll", (IMesh mesh) => mesh.SendAsync(messages => messages.Job<IWorkshop>("poll").Enqueue(jobs => jobs.Poll(1))));
        desk.MapPost("/paint", (IMesh mesh) => mesh.SendAsync(messages => messages.Job<IPaintShop>("door").Enqueue(jobs => jobs.Paint("red", "matte"))));
        desk.MapPost("/remind", (string key, string text, IMesh mesh) =>
            mesh.SendAsync(messages => messages.To<IBay>(key).SendAfter(TimeSpan.Zero, bay => bay.Remind(text), name: "reminder")));
        desk.MapPost("/cancel", async (string id, IMesh mesh) => await mesh.CancelJobAsync<IWorkshop>(id));
        desk.MapGet("/job", async (string id, IMesh mesh) => await mesh.FindJobAsync<IWorkshop>(id) is { } job ? $"{job.State} {job.Attempts}" : "unknown");

        desk.MapPost("/change", (string name, int hour, IMeshBackground background) =>
            background.ChangeScheduleAsync(name, $"30 {hour} 1 7 *", "Europe/Berlin"));
        desk.MapPost("/reset", (string name, IMeshBackground background) => background.ResetScheduleAsync(name));
        desk.MapGet("/schedules", async (IMeshBackground background) => (await background.ListSchedulesAsync()).ToDictionary(
            schedule => schedule.Name, schedule => new[] { schedule.Expression, schedule.TimeZone, schedule.DeclaredExpression, schedule.DeclaredTimeZone }));
        return desk;
    }

    public static RouteGroupBuilder MapActors(this RouteGroupBuilder desk)
    {
        desk.MapGet("/greeting", async (IRequiredActor<Attendant> attendant) => new[] { await attendant.ActorRef.Ask<string>(new Greet(), Patience) });
        desk.MapPost("/trip", (string car, ActorSystem system, IRequiredActor<Attendant> attendant) =>
        {
            object[] messages = [new Drive(car, 5), new Wash(car), new Drive(car, -1), new Refuel(car), new Drive(car, 7), new ReadLogbook(car)];
            var receiver = attendant.ActorRef;
            return system.ActorOf(Props.Create(() => new Driver(receiver))).Ask<string[]>(messages, Patience);
        });
        desk.MapPost("/tickets", async (IRequiredActor<MeshRouter> router, Site site) =>
        {
            var results = await Task.WhenAll(new byte[] { 1, 2, 3 }.Select(number =>
                router.ActorRef.Ask<RequestResult>(new MeshRequest("tickets", "desk", new[] { number }) { KeepOrder = true }, Patience)));
            return new { Replies = results.Count(result => result.IsReplied), Order = site.Journal.Where(entry => entry.StartsWith("ticket ")) };
        });
        desk.MapGet("/serializer", (ActorSystem system) => new[] { IsCopied(system, new Drive("van", 5)), IsCopied(system, new Refuel("van")) });
        return desk;
    }

    public static RouteGroupBuilder MapCalls(this RouteGroupBuilder desk)
    {
        desk.MapGet("/settings", (string service, IMeshState node) =>
        {
            var definition = node.DefinitionOf(service);
            return new[] { $"{definition.OnRollback}", $"{definition.RowReads}", $"{definition.QueueLimit}" };
        });
        desk.MapGet("/causes", () => new[] { (int)SuspicionCause.StoreLost, (int)SuspicionCause.DataPortUnreachable });
        desk.MapGet("/explain", (string service, string key, IMeshState node) => new { node.Explain(service, key)?.Reads });

        // The lift's mailbox-limit rejects a call behind Hold. The last call shows whether that call has run.
        desk.MapPost("/queue", async (IMesh mesh, Site site) =>
        {
            var key = Guid.NewGuid().ToString();
            var lift = mesh.Get<ILift>(key);
            await lift.Raise();
            var holding = lift.Hold();
            await Task.WhenAny(holding, site.WaitAsync($"holding {key}"));
            var waiting = lift.Raise();
            await Task.WhenAny(waiting, Task.Delay(TimeSpan.FromSeconds(1)));
            site.Open($"release {key}");
            await holding;
            try
            {
                return new { Reason = "none", Raised = await waiting };
            }
            catch (MeshException exception)
            {
                return new { Reason = $"{exception.Reason}", Raised = await lift.Raise() };
            }
        });
        return desk;
    }

    public static void MapTestKit(this RouteGroupBuilder desk) => desk.MapGet("/test-kit", async () =>
    {
        var options = new MeshTestOptions
        {
            Configuration = new ConfigurationBuilder().AddInMemoryCollection([new("Mesh:Services:logbook:QueueLimit", "77")]).Build(),
            Services = services => services.AddSingleton(new Site("test")),
            Grace = TimeSpan.FromMinutes(1),
            Timeout = TimeSpan.FromMinutes(2),
        };
        await using var cluster = await MeshTestCluster.StartAsync(
            nodes: 1, new FakeTimeProvider(), mesh => mesh.AddLogbooks().AddService<IWorkshop, Workshop>(), options);
        await cluster.SendAsync(messages => messages.Job<IWorkshop>("tire").EnqueueAfter(TimeSpan.FromHours(1), jobs => jobs.Repair("tire")));
        return new
        {
            Entries = await cluster.GetRoute<Logbooks>().Ask<int>(new Drive("van", 5)),
            cluster.Nodes[0].State.DefinitionOf("logbook").QueueLimit,
            IsFound = await cluster.CancelJobAsync<IWorkshop>("tire"),
            State = $"{(await cluster.FindJobAsync<IWorkshop>("tire"))?.State}",
        };
    });

    /// <summary>Writes and reads a message with the serializer that Akka.NET uses between nodes and in a journal.</summary>
    private static bool IsCopied(ActorSystem system, object message)
    {
        try
        {
            var serializer = system.Serialization.FindSerializerFor(message);
            var manifest = Akka.Serialization.Serialization.ManifestFor(serializer, message);
            return message.Equals(system.Serialization.Deserialize(serializer.ToBinary(message), serializer.Identifier, manifest));
        }
        catch (SerializationException)
        {
            return false;
        }
    }
}
