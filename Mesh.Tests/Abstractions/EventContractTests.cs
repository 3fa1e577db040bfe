using System.Text.Json.Serialization;
using Mesh.Background;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Tests.Abstractions;

public sealed class EventContractTests
{
    [Theory]
    [InlineData(typeof(HTTPCallEnded), "event-contract-tests-http-call-ended")]
    [InlineData(typeof(Cat), "event-contract-tests-pet")]
    [InlineData(typeof(Renamed), "orders")]
    public void ATypeNamesItsTopic(Type events, string topic) => Assert.Equal(topic, Topic.Read(events, ContractJson.Options).Topic!.Name);

    [Theory]
    [InlineData(typeof(string), "your own record")]
    [InlineData(typeof(List<Cat>), "your own record")]
    [InlineData(typeof(Misnamed), "\"Orders\"")]
    [InlineData(typeof(Lossy), "cannot be published")]
    public void EventType_Invalid_IsRefusedWithTheReason(Type events, string why) =>
        Assert.Contains(why, Topic.Read(events, ContractJson.Options).Fault, StringComparison.Ordinal);

    [Theory]
    [InlineData("IWrong.Reading: ", "[ReadOnly]")]
    [InlineData("IWrong.Two: ", "must take one Renamed or one MeshEvent<Renamed>")]
    [InlineData("IWrong.Other: ", "its parameters are (String)")]
    [InlineData("IWrong.Derived: ", "the base type Pet instead")]
    [InlineData("IWrong.First and IWrong.Second: ", "Keep [On] on only one of them")]
    public void AMethodThatCannotTakeEventsIsNamed(string method, string why) => Assert.Contains(
        why,
        Assert.Single(ServiceContract.Of(typeof(IWrong)).Faults, fault => fault.StartsWith(method, StringComparison.Ordinal)),
        StringComparison.Ordinal);

    [Fact]
    public void TheAttributeBelongsToTheContract() => Assert.Contains(
        "Move the attribute to the method of IRight",
        Assert.Single(ServiceClass.Read(BuiltInFeatures.All, typeof(IRight), typeof(Misplaced)).Faults),
        StringComparison.Ordinal);

    public sealed record HTTPCallEnded(int Status);

    [JsonDerivedType(typeof(Cat), "cat")]
    public abstract record Pet;

    public sealed record Cat(string Name) : Pet;

    [MeshTopic("orders")]
    public sealed record Renamed(int Count);

    [MeshTopic("Orders")]
    public sealed record Misnamed(int Count);

    public sealed record Lossy(object Anything);

    [MeshService("wrong")]
    public interface IWrong
    {
        [On<Renamed>]
        [ReadOnly]
        ValueTask Reading(Renamed order);

        [On<Renamed>]
        ValueTask Two(Renamed order, int count);

        [On<Renamed>]
        ValueTask Other(string order);

        [On<Cat>]
        ValueTask Derived(Cat cat);

        [On<Pet>]
        ValueTask First(Pet pet);

        [On<Pet>(ByRequest = true)]
        ValueTask Second(MeshEvent<Pet> pet);
    }

    [MeshService("right")]
    public interface IRight
    {
        ValueTask Take(Renamed order);
    }

    public sealed class Misplaced : IRight
    {
        [On<Renamed>]
        public ValueTask Take(Renamed order) => default;
    }
}
