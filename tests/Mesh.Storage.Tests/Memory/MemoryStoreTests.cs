namespace Mesh.Storage.Tests.Memory;

public sealed class MemoryStoreTests() : StoreContract(new MemoryTestDatabase());

public sealed class MemoryWaitingTests() : StoreWaitingContract(new MemoryTestDatabase());

public sealed class MemoryMailboxTests() : MailboxContract(new MemoryTestDatabase());

public sealed class MemoryWorkTests() : WorkContract(new MemoryTestDatabase());

public sealed class MemoryKeptAnswerTests() : KeptAnswerContract(new MemoryTestDatabase());

public sealed class MemoryCollectionTests() : CollectionContract(new MemoryTestDatabase());

public sealed class MemoryIndexTests() : IndexContract(new MemoryTestDatabase());

public sealed class MemoryInboxTests() : InboxContract(new MemoryTestDatabase());

public sealed class MemoryAdmissionTests() : AdmissionContract(new MemoryTestDatabase());

public sealed class MemoryJobTests() : JobContract(new MemoryTestDatabase());
