using Akka.Actor;
using Mesh;

namespace Garage;

public sealed record Drive(string Car, int Miles);

public sealed record Refuel(string Car);

public sealed record Wash(string Car);

public sealed record ReadLogbook(string Car);

public sealed record Greet;

/// <summary>The key of the route in the <c>ActorRegistry</c>.</summary>
public sealed class Logbooks;

public static class LogbookRegistration
{
    /// <summary>Adds the service and its route, which uses each overload of <c>Call</c>.</summary>
    public static MeshBuilder AddLogbooks(this MeshBuilder mesh) => mesh
        .AddService<ILogbook, Logbook>()
        .AddRoute<Logbooks, ILogbook>(route => route
            .On<Drive>(message => message.Car).Call((logbook, message) => logbook.Drive(message.Miles))
            .On<Refuel>(message => message.Car).Call((logbook, _) => logbook.Refuel())
            .On<Wash>(message => message.Car).WithoutReply().Call((logbook, _) => logbook.Wash())
            .On<ReadLogbook>(message => message.Car).Call((logbook, _) => logbook.Read()));
}

/// <summary>An actor of the application, which forwards most messages to the route.</summary>
public sealed class Attendant : ReceiveActor
{
    public Attendant(string site, IActorRef logbooks)
    {
        Receive<Greet>(_ => Sender.Tell($"{Context.System.Settings.Config.GetString("garage.greeting")} to {site}"));
        ReceiveAny(logbooks.Forward);
    }
}

/// <summary>Sends the messages without waiting, and returns the replies that arrive up to the reply to <see cref="ReadLogbook"/>.</summary>
public sealed class Driver : ReceiveActor
{
    private readonly List<string> _replies = [];
    private IActorRef _caller = ActorRefs.Nobody;

    public Driver(IActorRef attendant)
    {
        Receive<object[]>(messages =>
        {
            _caller = Sender;
            Array.ForEach(messages, message => attendant.Tell(message, Self));
        });
        Receive<int>(entries => _replies.Add($"{entries} entries"));
        Receive<Status.Success>(_ => _replies.Add("success"));
        Receive<Status.Failure>(failure => _replies.Add((failure.Cause as MeshException)?.Code ?? failure.Cause.Message));
        Receive<string>(logbook =>
        {
            _caller.Tell(_replies.Append(logbook).ToArray());
            Context.Stop(Self);
        });
    }
}
